namespace Slipway.MachineConfig.Yaml;

/// <summary>The types of an unquoted scalar in the YAML 1.2 core schema (section 10.3.2). A quoted scalar is always text.</summary>
internal enum YamlScalarKind
{
    Text,
    Null,
    Boolean,
    Integer,
    Float,
}
