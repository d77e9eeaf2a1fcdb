using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Slipway.Core.Failures;
using Slipway.Core.Secrets;
using Slipway.MachineConfig;
using Slipway.Talos.Connections;
using WireMode = Slipway.Talos.Wire.Machine.ApplyConfigurationRequest.Types.Mode;

namespace Slipway.Talos.Api;

/// <summary>Applies machine configs and creates client configs.</summary>
public sealed class ConfigurationApi(TalosConnection connection)
{
    private readonly Wire.Machine.MachineService.MachineServiceClient _machine = new(connection.Invoker);

    /// <summary>Sends a complete machine config; the API does not support patches.</summary>
    /// <param name="tryTimeout">Only for TRY: time until the node reverts the config; null for 1 minute.</param>
    /// <exception cref="SlipwayException">
    /// Rejected: the config is invalid; NotYet: another apply is in progress; NotSupported: this Talos version does not support the mode.
    /// </exception>
    public async Task<AppliedConfiguration> ApplyAsync(
        Sensitive config,
        ConfigurationMode mode,
        bool dryRun,
        TimeSpan? tryTimeout,
        CancellationToken cancellationToken
    )
    {
        var request = new Wire.Machine.ApplyConfigurationRequest
        {
            Data = ByteString.CopyFromUtf8(config.Reveal()),
            Mode = ToWire(mode),
            DryRun = dryRun,
            TryModeTimeout = mode == ConfigurationMode.Try && tryTimeout is { } timeout ? Duration.FromTimeSpan(timeout) : null,
        };
        var sent = QuotedSecrets.InConfig(config);
        try
        {
            var answer = (await _machine.ApplyConfigurationAsync(request, cancellationToken: cancellationToken)).Messages.Only(
                connection,
                "ApplyConfiguration"
            );
            return new AppliedConfiguration(
                FromWire(answer.Mode),
                [.. answer.Warnings.Select(sent.Mask)],
                new Sensitive(answer.ModeDetails)
            );
        }
        catch (SlipwayException error)
        {
            var masked = sent.Mask(error);
            if (masked == error)
            {
                throw;
            }

            throw masked;
        }
    }

    /// <summary>Has the node issue a client certificate from the cluster's CA, with the CA's key algorithm. Requires os:admin.</summary>
    public async Task<GeneratedClient> GenerateClientAsync(
        IReadOnlyList<string> roles,
        TimeSpan lifetime,
        CancellationToken cancellationToken
    )
    {
        var request = new Wire.Machine.GenerateClientConfigurationRequest { Roles = { roles }, CrtTtl = Duration.FromTimeSpan(lifetime) };
        var answer = (await _machine.GenerateClientConfigurationAsync(request, cancellationToken: cancellationToken)).Messages.Only(
            connection,
            "GenerateClientConfiguration"
        );
        return new GeneratedClient(
            answer.Ca.ToStringUtf8(),
            new PemPair(answer.Crt.ToStringUtf8(), new Sensitive(answer.Key.ToStringUtf8())),
            new Sensitive(answer.Talosconfig.ToStringUtf8())
        );
    }

    private static WireMode ToWire(ConfigurationMode mode) =>
        mode switch
        {
            ConfigurationMode.Reboot => WireMode.Reboot,
            ConfigurationMode.NoReboot => WireMode.NoReboot,
            ConfigurationMode.Staged => WireMode.Staged,
            ConfigurationMode.Try => WireMode.Try,
            _ => WireMode.Auto,
        };

    private static ConfigurationMode FromWire(WireMode mode) =>
        mode switch
        {
            WireMode.Reboot => ConfigurationMode.Reboot,
            WireMode.NoReboot => ConfigurationMode.NoReboot,
            WireMode.Staged => ConfigurationMode.Staged,
            WireMode.Try => ConfigurationMode.Try,
            _ => ConfigurationMode.Auto,
        };
}

/// <param name="Mode">The mode that the node chose. Up to Talos 1.12, this is always Reboot in maintenance mode.</param>
/// <param name="Details">Free text. For a dry run, this is a diff that contains secrets in plain text.</param>
public sealed record AppliedConfiguration(ConfigurationMode Mode, IReadOnlyList<string> Warnings, Sensitive Details);

/// <param name="Ca">The CA certificate as PEM.</param>
/// <param name="Talosconfig">A complete talosconfig file.</param>
public sealed record GeneratedClient(string Ca, PemPair Client, Sensitive Talosconfig);
