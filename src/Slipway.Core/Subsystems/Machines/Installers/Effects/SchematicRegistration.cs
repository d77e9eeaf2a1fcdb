using Slipway.Core.Reporting;

namespace Slipway.Core.Installers.Effects;

/// <summary>
/// Registers the nodes' schematics with the image factory. The factory builds images only for registered schematics, and a node that
/// requests any other would wait for its installer forever.
/// </summary>
internal sealed class SchematicRegistration(IImageFactory? factory, DesiredState desired, IFacts latest, RunLog log) : IPreflightCheck
{
    private const string PublicFactory = "factory.talos.dev";

    public static SchematicRegistration For(RunContext run) => new(run.Ports.Factory, run.Wanted, run.Facts, run.Log);

    /// <exception cref="SlipwayException">Preflight: the factory refuses a schematic.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        // Do not contact the public image factory for simulated machines, which have their own factory.
        var isRehearsal = desired.Spec.Endpoint.IsLoopback && latest.Nodes.Values.Any(seen => seen.IsRehearsed);
        if (factory is null || (isRehearsal && desired.Spec.ImageFactory == PublicFactory))
        {
            return;
        }

        var needed = desired
            .ActiveNodes.Select(node => (node.Name, Image: NodeImage.Select(desired.Spec, node)))
            .Where(node => WillPullSchematic(node.Name, node.Image))
            .Select(node => (node.Name, Schematic: node.Image.ReferenceSchematic!))
            .DistinctBy(node => node.Schematic.Id)
            .ToList();
        foreach (var (name, schematic) in needed)
        {
            await RegisterAsync(schematic, name, cancellationToken);
        }
    }

    private bool WillPullSchematic(string node, NodeImage image)
    {
        if (image.ReferenceSchematic is not { IsEmpty: false } schematic)
        {
            return false;
        }

        // If the node's image is a local archive, the factory's image is pulled only for the first install of a blank machine.
        var boot = latest.Nodes.GetValueOrDefault(node)?.Boot;
        return image.Archive is null ? boot?.SchematicId != schematic.Id : boot is null;
    }

    /// <summary>
    /// Does nothing. The factory stores every schematic that it receives, so Slipway sends none before the plan is approved.
    /// </summary>
    public Task PreviewAsync(Plan plan, CancellationToken cancellationToken) => Task.CompletedTask;

    private async Task RegisterAsync(Schematic schematic, string node, CancellationToken cancellationToken)
    {
        var id = schematic.Id;
        var host = desired.Spec.ImageFactory;
        try
        {
            var given = await factory!.RegisterAsync(host, schematic.ToYaml(), cancellationToken);
            if (given != id)
            {
                throw Refused(
                    node,
                    $"the image factory {host} returned the id {given} for the schematic of {node}, expected {id}",
                    id,
                    given,
                    "set 'installer' in the profile or in talos to the image of that factory"
                );
            }
        }
        catch (SlipwayException error) when (error.Reason is FailureReason.Unreachable or FailureReason.TimedOut)
        {
            log.Notice(
                $"cannot reach the image factory {host} to register schematic {id[..12]}…; if it is not registered, {node} "
                    + $"cannot pull its installer; to register it from another machine: slipway schematic --node {node} | "
                    + $"curl --data-binary @- "
                    + $"https://{host}/schematics",
                warning: true
            );
        }
        catch (SlipwayException error) when (error.Reason == FailureReason.Rejected)
        {
            throw Refused(
                node,
                $"the image factory {host} rejects the schematic of {node}",
                "a schematic that it can build",
                error.Found ?? error.Message,
                "'slipway schematic' prints it; check that all extensions are official ones"
            );
        }
    }

    private static SlipwayException Refused(string node, string message, string expected, string found, string hint) =>
        new(FailureReason.Preflight, message)
        {
            Node = node,
            Expected = expected,
            Found = found,
            Hint = hint,
        };
}
