namespace Slipway.Core.Doctor.Checks.Talos;

/// <summary>Talos' services run and are well.</summary>
internal sealed class ServicesCheck : NodeCheck
{
    public override string Id => "talos.service";

    public override string Why => "a node finishes booting only when all services run; otherwise Talos reboots it after 70 minutes";

    public override IEnumerable<CheckLine> Evaluate(NodeSubject subject)
    {
        if (subject.Detail.Services.Count == 0)
        {
            yield return Unknown("the node reports no services");
        }

        foreach (var service in subject.Detail.Services)
        {
            yield return Result(
                service.Problem is null,
                "Running, healthy",
                service.Problem ?? service.State,
                $"check 'talosctl -n {subject.Node.Address} logs {service.Id}'",
                service.Id
            );
        }
    }
}
