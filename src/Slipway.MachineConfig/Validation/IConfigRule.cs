namespace Slipway.MachineConfig.Validation;

/// <summary>One thing that can be wrong with a machine config.</summary>
internal interface IConfigRule
{
    void Check(ValidationContext context);
}

/// <summary>
/// Looks at each document by itself and at the Talos version, and at nothing else: what it finds holds in every config that has the
/// document.
/// </summary>
internal interface IDocumentRule : IConfigRule;
