using Slipway.Core.Configs.Generation;
using Slipway.Core.Installers;
using Slipway.MachineConfig.Documents;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing.Tools;

/// <summary>One entry of nodes in talconfig.yaml, merged with its group (talhelper: pkg/config/nodeconfigs.go).</summary>
internal sealed class TalhelperNode
{
    private readonly ForeignMap _node;
    private readonly ForeignMap _group;
    private readonly ToolDraft _draft;
    private readonly string _name;
    private readonly string _platform;
    private readonly List<string> _settings;
    private readonly List<string> _patches;
    private readonly bool _dropsGroupPatches;

    public TalhelperNode(ForeignMap node, ForeignMap group, ToolDraft draft)
    {
        (_node, _group, _draft) = (node, group, draft);
        _name = node.Text("hostname") ?? "";
        IsControlPlane = node.IsTrue("controlPlane");
        var machine = new ForeignMap(Setting("machineSpec") as YamlMappingNode, $"{node.Path}machineSpec.");
        (SecureBoot, _platform) = (machine.IsTrue("secureboot"), machine.Text("mode") ?? "metal");
        draft.Notes.AddRange(machine.Left.Select(key => $"{key} has no place in a spec"));
        _settings = TalhelperConfig.Documents(Setting) is { Count: > 0 } documents ? [draft.Keep($"{_name}-config", documents)] : [];
        _patches = TalhelperFiles.Patches(node.Texts("patches"), _name, draft);
        _dropsGroupPatches = node.IsTrue("overridePatches") && node.TakeOver("patches") is not null;
    }

    public bool IsControlPlane { get; }

    public bool SecureBoot { get; }

    /// <summary>True when the patches of its group and of the cluster are not all that it gets.</summary>
    public bool HasOwnPatches => _settings.Count + _patches.Count > 0 || _dropsGroupPatches;

    /// <summary>Paths in the order in which talhelper applies them (pkg/generate/config.go).</summary>
    public List<string> Patches(IEnumerable<string> group, IEnumerable<string> global) =>
        [.. _settings, .. _dropsGroupPatches ? [] : group, .. _patches, .. global];

    /// <summary>One node of the spec for each machine of the entry.</summary>
    /// <param name="allSecureBoot">The spec sets talos.secureBoot.</param>
    public List<YamlMappingNode> ToNodes(string talos, string factory, bool allSecureBoot, IReadOnlyList<string> patches)
    {
        var installer = Installer(talos, factory, allSecureBoot);
        var nodes = Machines()
            .Select(machine =>
                Tree.Map(
                    ("name", Tree.Text(machine.Name)),
                    ("address", Tree.Text(machine.Address)),
                    ("role", Tree.Text(IsControlPlane ? "controlplane" : "worker")),
                    ("install", Disk()),
                    ("talos", installer is null ? null : Tree.Map(("version", Tree.Text(talos)), ("installer", Tree.Text(installer)))),
                    ("labels", Setting("nodeLabels")?.Copy()),
                    ("taints", Setting("nodeTaints")?.Copy()),
                    ("patches", patches.Count == 0 ? null : Tree.Texts(patches))
                )
            )
            .ToList();
        // Marks of talhelper's own work: nothing is lost without them.
        foreach (var key in (string[])["noSchematicValidate", "filenameTmpl", "imageSchematic"])
        {
            Setting(key);
        }

        _draft.Notes.AddRange(_node.Left.Select(key => $"{key} has no place in a spec"));
        return nodes;
    }

    /// <summary>A node's value overrides its group's, unless Go cannot tell it from an absent one.</summary>
    private YamlNode? Setting(string key)
    {
        var (own, shared) = (_node.TakeOver(key), _group.TakeOver(key));
        return key switch
        {
            "certSANs" when !_node.IsTrue("overrideMachineCertSANs") && own is YamlSequenceNode first && shared is YamlSequenceNode more =>
                Tree.List([.. first, .. more]),
            "machineFiles" => TalhelperFiles.WithContents(own ?? shared, "content", _draft),
            "machineSpec" when own is YamlMappingNode map && map.Children.Values.All(IsZero) => shared,
            _ => IsZero(own) ? shared : own,
        };

        static bool IsZero(YamlNode? value) => value.IsNil() || value.Text() is "" or "false" or "False" or "FALSE";
    }

    /// <summary>With ignoreHostname each address is another machine; without it they all belong to one.</summary>
    private List<(string Name, string Address)> Machines()
    {
        var addresses = (_node.Text("ipAddress") ?? _name).Split(',', StringSplitOptions.TrimEntries);
        if (!_node.IsTrue("ignoreHostname"))
        {
            if (addresses.Length > 1)
            {
                _draft.Notes.Add(
                    $"{_name}: only {addresses[0]} is used; if other machines have {string.Join(", ", addresses[1..])}, add them as nodes"
                );
            }

            return [(_name, addresses[0])];
        }

        var machines = addresses
            .Select((address, index) => (Name: addresses.Length == 1 ? _name : $"{_name}-{index + 1}", address))
            .ToList();
        _draft.Notes.Add(
            $"{string.Join(", ", machines.Select(machine => machine.Name))}: ignoreHostname has no place in a spec, and a node's name "
                + "becomes its hostname: write the current hostnames as names; 'talosctl get hostname' shows them"
        );
        return machines;
    }

    private YamlMappingNode Disk()
    {
        var selector = _node.Map("installDiskSelector");
        foreach (var mark in (string[])["serial", "wwid"])
        {
            if (selector.Text(mark) is { } value)
            {
                return Tree.Map((mark, Tree.Text(value)));
            }
        }

        if (_node.Text("installDisk") is { } disk)
        {
            return Tree.Map(("disk", Tree.Text(disk)));
        }

        _draft.Notes.Add($"{_name}: write the serial number of its install disk; 'talosctl get disks' shows it");
        return Tree.Map(("serial", Tree.Text(ToolDraft.UnknownDisk)));
    }

    /// <summary>Null when the spec's own choice fits, or with a note.</summary>
    private string? Installer(string talos, string factory, bool allSecureBoot)
    {
        var (image, given) = (Setting("talosImageURL").Text(), Setting("schematic") as YamlMappingNode);
        if (image is { Length: > 0 })
        {
            return $"{image}:{talos}";
        }

        if (given is null && _platform == "metal" && SecureBoot == allSecureBoot)
        {
            return null;
        }

        var schematic = new ForeignMap(given, "schematic.");
        var custom = schematic.Map("customization");
        var extensions = custom.Map("systemExtensions");
        // Not sorted: the nodes run the id of the order that was written.
        var made = new Schematic { KernelArguments = custom.Texts("extraKernelArgs"), Extensions = extensions.Texts("officialExtensions") };
        var rest = custom.Left.Concat(extensions.Left).Concat(schematic.Left).ToList();
        if (rest.Count > 0)
        {
            _draft.Notes.Add($"{_name}: {string.Join(", ", rest)}: name the installer of this schematic under its talos.installer");
            return null;
        }

        return $"{factory}/{_platform}-installer{(SecureBoot ? "-secureboot" : "")}/{made.Id}:{talos}";
    }
}
