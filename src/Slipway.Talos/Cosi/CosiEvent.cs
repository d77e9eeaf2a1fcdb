namespace Slipway.Talos.Cosi;

public enum CosiEventKind
{
    Created,
    Updated,
    Destroyed,

    /// <summary>Marks that all existing resources have been sent. This event has no resource.</summary>
    Bootstrapped,
}

/// <param name="Resource">Null for <see cref="CosiEventKind.Bootstrapped"/>.</param>
public sealed record CosiEvent(CosiEventKind Kind, CosiResource? Resource);
