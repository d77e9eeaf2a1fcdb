namespace Slipway.MachineConfig.Yaml;

/// <summary>The type of an unquoted scalar, as YAML 1.2's core schema names them (section 10.3.2); a quoted one is always text.</summary>
internal enum YamlScalarKind
{
    Text,
    Null,
    Boolean,
    Integer,
    Float,
}
