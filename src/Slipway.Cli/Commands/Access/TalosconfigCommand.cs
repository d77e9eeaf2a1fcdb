using System.CommandLine;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Core.Secrets;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Talos.Pki;

namespace Slipway.Cli.Commands.Access;

internal sealed class TalosconfigCommand : SlipwayCommand
{
    private readonly AccessFile _file;

    private readonly Option<string[]> _roles = new("--roles")
    {
        Description = $"comma-separated roles: {string.Join(", ", TalosRoles.All)} (default os:admin; with --renew, the current roles)",
        HelpName = "role,role",
        CompletionSources = { TalosRoles.All.ToArray() },
    };

    private readonly Option<TimeSpan?> _life = DurationOption.Named(
        "--ttl",
        "lifetime of the certificate (default 365d; with --renew, the current lifetime)",
        TimeSpan.FromMinutes(5),
        TimeSpan.FromDays(3650)
    );

    private readonly Option<string?> _context = new("--context")
    {
        Description =
            "name of the new context; with --renew or --check, the context to renew or check (default: the cluster name; with --renew, "
            + "all of the cluster's contexts; with --check, all contexts)",
        HelpName = "name",
    };

    private readonly Option<bool> _renew = new("--renew")
    {
        Description =
            "renew the certificates in an existing talosconfig, and change nothing else; without a path, use talosctl's current file",
    };

    private readonly Option<bool> _check = new("--check")
    {
        Description =
            "only show when the certificates expire; without a path, use talosctl's current file. Exits with code 2 "
            + "if a certificate is due for renewal",
    };

    public TalosconfigCommand()
        : base("talosconfig", "Write a talosconfig with a new client certificate, or renew the certificates in an existing one")
    {
        _file = new AccessFile("talosconfig", this);
        AddOptions(_roles, _life, _context, _renew, _check);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway talosconfig -f cluster.yaml", "write ./talosconfig for an administrator, without contacting a node"),
        new("slipway talosconfig reader.yaml --roles os:reader --ttl 30d", "give a colleague read-only access for 30 days"),
        new("slipway talosconfig ~/.talos/config --check", "show when the certificates expire"),
        new("slipway talosconfig ~/.talos/config --renew", "renew the certificates with the same roles; other contexts stay unchanged"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        if (context.Get(_check))
        {
            return await TalosconfigExpiry.PrintAsync(context, _file.ExistingPathOf(context), context.Get(_context), cancellationToken);
        }

        await using var session = await ClusterSession.OpenAsync(context, cancellationToken);
        AccessFile.RequireSecrets(session);
        var roles = Roles(context.Get(_roles) ?? []);
        var secrets = Bundle(session);
        if (context.Get(_renew))
        {
            var options = new RenewalOptions(roles, context.Get(_life), context.Get(_context));
            return await TalosconfigExpiry.RenewAsync(context, _file.ExistingPathOf(context), secrets.Os, options, cancellationToken);
        }

        var identity = ClientIdentity.MintForTalosconfig(
            secrets.Os,
            roles ?? [TalosRoles.Admin],
            context.Get(_life) ?? ClusterSession.OperatorIdentity,
            context.Environment.Time.GetUtcNow()
        );
        var talosconfig = OperatorTalosconfig.Write(session.Spec, secrets.Os, identity.Pair, context.Get(_context));
        return _file.Write(context, talosconfig);
    }

    /// <summary>Parses and validates the roles. Returns null if the option was not given.</summary>
    private static List<string>? Roles(string[] given)
    {
        List<string> roles = [.. given.SelectMany(value => value.Split(',')).Select(role => role.Trim()).Distinct()];
        return roles.Find(role => !TalosRoles.All.Contains(role)) is { } unknown
                ? throw TextFiles.Bad("--roles", $"'{unknown}' is not a Talos client role", string.Join(", ", TalosRoles.All), null)
            : roles.Count == 0 ? null
            : roles;
    }

    private static SecretsBundle Bundle(ClusterSession session)
    {
        var (bundle, findings) = SecretsYaml.Read(session.Desired.SecretsPath, session.Desired.SecretsYaml.Reveal());
        return bundle ?? throw new BadInputException(findings);
    }
}
