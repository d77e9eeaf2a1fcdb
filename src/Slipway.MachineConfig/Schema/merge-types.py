#!/usr/bin/env python3
"""Writes merge-types.txt: how Talos' strategic merge treats every field of its machine config.

    merge-types.py TALOS_SOURCE > merge-types.txt

TALOS_SOURCE is a checkout of siderolabs/talos at the tag of the newest release that Slipway supports: its main branch has fields that
no release knows. Read are the struct fields with a yaml tag under pkg/machinery/config/types, their Go types, the merge:"replace" tags,
and which struct a document kind decodes to. Written are bare names and types.
The types with a Merge method of their own, and the leaf types outside that folder, are listed by hand below.
"""
import pathlib
import re
import sys

# Leaf types: how pkg/machinery/config/merge/merge.go merges them and what their decoder accepts. MergeTypes.cs defines the keywords.
LEAVES = {
    "string": "string", "time.Duration": "duration", "float64": "amount",
    "bool": "bool", "any": "any", "interface{}": "any", "int": "int64", "uint": "uint64",
    **{name: name for name in "int8 int16 int32 int64 uint8 uint16 uint32 uint64".split()},
    "meta.Unstructured": "map any", "meta.Args": "args",
    "meta.URL": "url", "v1alpha1.Endpoint": "url",
    "meta.Addr": "addr", "meta.AddrPort": "addr-port", "meta.Prefix": "prefix",
    "netip.Addr": "addr", "netip.AddrPort": "addr-port", "netip.Prefix": "fixed-prefix",
    "nethelpers.HardwareAddr": "hex", "v1alpha1.Base64Bytes": "base64",
    # The Merge methods of these types always use the patch's value, so an absent value clears the field.
    "cel.Expression": "expression", "block.ByteSize": "byte-size", "block.PercentageSize": "byte-size",
    "block.Size": "size",
    # Unexported fields cannot be set by reflection: merging two of them is an error.
    "v1alpha1.InstallDiskSizeMatcher": "fixed-size",
    "network.PortRange": "port-range",
    "v1alpha1.FileMode": "uint32", "runtime.EtcFileMode": "uint32", "v1alpha1.DiskSize": "disk-size",
    "x509.PEMEncodedCertificateAndKey": "pem crt,key", "x509.PEMEncodedCertificate": "pem crt", "x509.PEMEncodedKey": "pem key",
    # This type's decoder also accepts numbers and null.
    "nethelpers.FailOverMAC": "enum:none,active,follow,,0-2",
    "config.ContainerSecurityProfile": "string", "config.ContainerNetworkMode": "string",
}

# Lists with a Merge method of their own: the keys that make two elements the same, in the order in which they are tried.
KEYED = {
    "v1alpha1.NetworkDeviceList": "merge interface,deviceSelector",
    "v1alpha1.VlanList": "merge vlanId",
    "v1alpha1.AdmissionPluginConfigList": "merge name",
    "extensions.ConfigFileList": "merge mountPath",
    "security.ImageVerificationRules": "swap image",
}

# Fields that had another type up to a release.
OLDER = {
    "block.ProvisioningSpec.maxSize": "1.11 byte-size",
    **{f"v1alpha1.{name}.extraArgs": "1.12 map string" for name in
       "APIServerConfig ControllerManagerConfig EtcdConfig KubeletConfig ProxyConfig SchedulerConfig".split()},
}

# For these lists, Talos distinguishes empty from absent: an empty list disables or clears the setting
# (internal/app/machined/pkg/controllers/network/ethernet_spec.go, resolver_config.go).
OPTIONAL = {"network.EthernetConfigV1Alpha1.wakeOnLan", "network.SearchDomainsConfig.domains", "v1alpha1.NetworkConfig.searchDomains"}

structs, aliases, kinds, enumerations = {}, {}, {"v1alpha1": "v1alpha1.Config"}, {}


def qualify(package, expression):
    """block.Size is resources/block's in some files and types/block's in others; names without a dot are the package's own."""
    return expression if "." in expression else f"{package}.{expression}"


def read(path):
    package, text = path.parent.name, path.read_text()
    imports = {m[1] or m[2].rsplit("/", 1)[-1]: m[2] for m in re.finditer(r'^\s*(?:(\w+) )?"(github\.com/siderolabs/talos/[^"]+)"', text, re.M)}

    def rename(expression):
        prefix, dot, name = expression.partition(".")
        if not dot:
            return expression
        target = imports.get(prefix, "")
        if target.endswith("/resources/block"):
            return f"blockres.{name}"
        if target.endswith("/resources/storage"):
            return f"storageres.{name}"
        return expression

    for match in re.finditer(r"^type (\w+) struct \{\n(.*?)^\}", text, re.M | re.S):
        fields = []
        for line in match[2].splitlines():
            field = re.match(r'\s*(?:(\w+)\s+)?(\S+)\s+`yaml:"([^"]*)"(.*)`', line)
            if not field:
                continue
            name, *flags = field[3].split(",")
            kind = re.sub(r"[\w.]+$", lambda m: rename(m[0]), field[2]) if "map[" not in field[2] else field[2]
            if name != "-":
                fields.append((name, kind, "inline" in flags, 'merge:"replace"' in field[4]))
        structs[f"{package}.{match[1]}"] = (package, fields)
    for match in re.finditer(r"^type (\w+) (?:= )?((?:\[\]|map\[string\]|\*)*[\w.]+(?:\{\})?)\s*$", text, re.M):
        if match[2] == "struct{}":
            structs[f"{package}.{match[1]}"] = (package, [])
        else:
            aliases[f"{package}.{match[1]}"] = (package, re.sub(r"[\w.]+$", lambda m: rename(m[0]), match[2]))
    constants = dict(re.findall(r'(\w+)\s*=\s*"(\w+)"', text))
    for match in re.finditer(r"registry\.Register\((\w+), func.*?return &(\w+)\{", text, re.S):
        kinds[constants.get(match[1], match[1])] = f"{package}.{match[2]}"


def read_enumerations(path, package):
    """The names that enumer gives the constants of a type: their line comments. The first is that of zero, empty when zero has none."""
    for block in re.findall(r"^const \(\n(.*?)^\)", path.read_text(), re.M | re.S):
        constants = re.findall(r"^\t\w+[ \t]*(\w+)?[ \t]*(?:= ([\w.()]+))?[ \t]*// (\S+)$", block, re.M)
        if constants and constants[0][0]:
            starts_at_zero = constants[0][1] in ("iota", "0", "0x0")
            enumerations[f"{package}.{constants[0][0]}"] = ([] if starts_at_zero else [""]) + [name for _, _, name in constants]


def enumeration(names):
    """Numbers that follow one another are written as a range."""
    words = []
    for name in names:
        first, _, last = words[-1].partition("-") if words else ("", "", "")
        if name.isdigit() and (last or first).isdigit() and int(name) == int(last or first) + 1:
            words[-1] = f"{first}-{name}"
        else:
            words.append(name)
    return "enum:" + ",".join(words)


used = []


def resolve(package, expression, replace=False):
    if expression in LEAVES:
        return ("replace-" if replace else "") + LEAVES[expression]
    if expression.startswith("*"):
        return "*" + resolve(package, expression[1:])
    if expression.startswith("[]"):
        return ("replace " if replace else "list ") + resolve(package, expression[2:])
    if expression.startswith("map[string]"):
        return ("replace-" if replace else "") + "map " + resolve(package, expression[len("map[string]"):])
    name = qualify(package, expression)
    if name in LEAVES:
        return LEAVES[name]
    if name in KEYED:
        element = aliases[name][1].removeprefix("[]")
        return f"{KEYED[name]} {resolve(name.split('.')[0], element)}"
    if name in aliases:
        return resolve(aliases[name][0], aliases[name][1], replace)
    if name in structs:
        if name not in used:
            used.append(name)
        return name
    if name in enumerations:
        return enumeration(enumerations[name])
    raise SystemExit(f"unknown type {expression} in {package}")


def fields_of(name):
    package, fields = structs[name]
    for field, kind, inline, replace in fields:
        if inline:
            inner = qualify(package, kind.lstrip("*"))
            yield from fields_of(inner)
        else:
            yield field, resolve(package, kind, replace)


def main():
    root = pathlib.Path(sys.argv[1]) / "pkg/machinery/config/types"
    for path in sorted(root.rglob("*.go")):
        if not path.name.endswith("_test.go") and not path.name.endswith("_doc.go"):
            read(path)
    for folder, package in (("nethelpers", "nethelpers"), ("resources/block", "blockres"), ("resources/storage", "storageres")):
        for path in sorted((root.parents[1] / folder).glob("*.go")):
            read_enumerations(path, package)
    for kind, name in kinds.items():
        used.append(name)
    print("# Generated by merge-types.py from the struct definitions of siderolabs/talos (pkg/machinery/config/types). Do not edit.")
    print("# kind KIND STRUCT, then each struct with its fields: NAME TYPE. MergeTypes.cs says what the types mean.")
    for kind in sorted(kinds):
        print(f"kind {kind} {kinds[kind]}")
    used.sort()
    written = set()
    while True:
        rest = [name for name in sorted(used) if name not in written]
        if not rest:
            break
        name = rest[0]
        written.add(name)
        print(name)
        for field, kind in fields_of(name):
            print(f"  {field} {'optional ' if f'{name}.{field}' in OPTIONAL else ''}{kind}")
            if older := OLDER.get(f"{name}.{field}"):
                print(f"  {field}@{older}")


main()
