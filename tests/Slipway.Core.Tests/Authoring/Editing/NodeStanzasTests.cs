using Slipway.Core.Spec.Editing;

namespace Slipway.Core.Tests.Authoring.Editing;

/// <summary>One node changes, and every other byte of the file stays.</summary>
public sealed class NodeStanzasTests
{
    private const string Text = """
        # ours
        nodes:   # three of them
          # the first one
          - name: cp1
            address: 10.0.0.11  # rack 1
            install:
              # the small disk
              serial: A
            # seen at its console
            maintenanceFingerprint: "abc="

          - {name: w1, address: 10.0.0.21, install: {serial: B}}
          # the last one
          - address: 10.0.0.22
            name: "w2"
            patches:
              - |
                machine:
                  sysctls: {a: "1"}

              # of w2
        policies: {audit: true}

        """;

    [Fact]
    public void A_node_goes_with_its_own_comments_and_leaves_those_above()
    {
        Assert.Equal(
            Text.Replace("  - {name: w1, address: 10.0.0.21, install: {serial: B}}\n", ""),
            NodeStanzas.Without("f", Text, ["w1"])
        );
        var (start, end) = (Text.IndexOf("  - name: cp1", StringComparison.Ordinal), Text.IndexOf("\n  - {name", StringComparison.Ordinal));
        Assert.Equal(Text.Remove(start, end - start), NodeStanzas.Without("f", Text, ["cp1"]));
        (start, end) = (
            Text.IndexOf("  - address: 10.0.0.22", StringComparison.Ordinal),
            Text.IndexOf("policies:", StringComparison.Ordinal)
        );
        Assert.StartsWith(Text[..start], NodeStanzas.Without("f", Text, ["w2"]), StringComparison.Ordinal);
        Assert.EndsWith(Text[end..], NodeStanzas.Without("f", Text, ["w2"]), StringComparison.Ordinal);
        Assert.DoesNotContain("10.0.0.22", NodeStanzas.Without("f", Text, ["w2"]), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("nodes: [{name: w1}]")]
    [InlineData("nodes:\n- name: w2\n")]
    [InlineData("nodes: *x")]
    [InlineData("- a")]
    public void What_cannot_be_edited_is_left_to_the_operator(string text) => Assert.Null(NodeStanzas.Without("f", text, ["w1"]));

    [Fact]
    public void A_new_node_follows_the_last_one_at_its_indentation()
    {
        const string Stanza = "  - name: w3\n    address: 10.0.0.23\n";
        Assert.Equal(
            "nodes:\n- name: w1\n  role: worker\n- name: w3\n  address: 10.0.0.23\n\nxdp: {}\n",
            NodeStanzas.With("f", "nodes:\n- name: w1\n  role: worker\n\nxdp: {}\n", Stanza)
        );
        Assert.Equal(
            "nodes:\r\n    - name: w1\r\n    - name: w3\r\n      address: 10.0.0.23\r\n",
            NodeStanzas.With("f", "nodes:\r\n    - name: w1", Stanza)
        );
    }

    [Fact]
    public void Another_machine_changes_the_named_keys_alone()
    {
        var changed = NodeStanzas.Changed(
            "f",
            Text,
            "cp1",
            [("address", "10.0.0.14"), ("install", "{serial: C}"), ("identity", "{uuid: x}")]
        );

        Assert.Equal(
            Text.Replace("address: 10.0.0.11  # rack 1", "address: 10.0.0.14  # rack 1")
                .Replace("install:\n      # the small disk\n      serial: A", "install: {serial: C}")
                .Replace("- name: cp1\n", "- name: cp1\n    identity: {uuid: x}\n"),
            changed
        );
        Assert.Equal(
            Text.Replace(
                "{name: w1, address: 10.0.0.21, install: {serial: B}}",
                "{name: w1, port: 1, address: 10.0.0.21, install: {serial: D}}"
            ),
            NodeStanzas.Changed("f", Text, "w1", [("install.serial", "D"), ("port", "1")])
        );
        Assert.Equal(
            "nodes:\n- name: w1\n  identity: {uuid: y}  # label\n  install: {disk: /dev/sda}\n",
            NodeStanzas.Changed(
                "f",
                "nodes:\n- name: w1\n  identity: {uuid: x, # }\n    macs: [\"}\", ]}  # label\n  install: {}\n",
                "w1",
                [("identity", "{uuid: y}"), ("install", "{disk: /dev/sda}")]
            )
        );
    }
}
