using static Slipway.Core.Validators.PodFinding;

namespace Slipway.Core.Validators;

/// <summary>Checks the final pods of the spec's validators, and reports each finding once, at the line that causes it.</summary>
internal static class SpecValidatorFindings
{
    /// <param name="file">The file name that findings show for cluster.yaml.</param>
    public static IEnumerable<Diagnostic> Check(ClusterSpec spec, string file) =>
        spec.Validators.SelectMany(validator => Check(spec, validator, file)).Distinct();

    /// <inheritdoc cref="Check(ClusterSpec, string)"/>
    public static IEnumerable<Diagnostic> Check(ClusterSpec spec, ValidatorSpec validator, string file)
    {
        var ofForm = PatchFindings.CheckForm(ValidatorObjects.ReadPatch(validator)).ToList();
        var usable = ofForm.Count == 0 ? validator : validator with { Patch = null };
        var pods = spec
            .Nodes.Where(node => validator.Nodes.Contains(node.Name))
            .Select(node => FinalPod.Build(spec, node, usable))
            .ToList();
        var ofPods =
            from pod in pods
            from finding in ofForm.Concat(CheckPod(pod, usable, pods.Find(other => other.Node.Name != pod.Node.Name)))
            let located = Locate(pod, finding, file)
            group (Node: pod.Node.Name, Finding: located) by (located.Line, located.Column, located.Path, located.Message) into same
            let first = same.First()
            let needsName = same.DistinctBy(one => one.Node).Count() < pods.Count && !same.Key.Path.Split('.').Contains(first.Node)
            orderby same.Key.Line
            select first.Finding with
            {
                Nodes = needsName ? first.Node : null,
                // An error blocks only this validator, except for a malformed patch. That makes the whole spec unusable, because no pod can
                // be built from it.
                Stops = first.Finding.Severity == Severity.Error && ofForm.Count == 0 ? FaultScope.Validator(validator.Name) : null,
            };
        return CheckExports(validator, file).Concat(ofPods);
    }

    private static IEnumerable<Diagnostic> CheckExports(ValidatorSpec validator, string file) =>
        from export in validator.AllArguments.SelectMany(arguments => arguments.ExportedWords)
        from part in export.Value.Parts
        where part.Variable is { } name && VariableReference.MayBeIn(part.Text) && !validator.SpecVariables.ContainsKey(name)
        select export.Value.ToError(file, $"{export.Key} uses {part.Text}, which is not a variable of the spec") with
        {
            Hint = "define it under the spec's own 'variables' or 'variableFiles'; single quotes keep a literal '$'",
            Stops = FaultScope.Validator(validator.Name),
        };

    /// <summary>Lists the findings of one pod, keeping only the most severe finding for each option.</summary>
    private static IEnumerable<PodFinding> CheckPod(FinalPod pod, ValidatorSpec validator, FinalPod? other)
    {
        var options = pod.Arguments.Given;
        PodFinding?[] all =
        [
            .. options.Select(option =>
                CheckOwner(option, validator) ?? CheckCluster(option, validator.Cluster) ?? CheckPeers(pod, option)
            ),
            .. NoteDropped(new NodeCommandLine(pod.Spec, validator, pod.Node.Name)),
            .. CheckVariables(pod),
            .. CheckIgnoredVariables(validator, pod.Node.Name),
            .. options.Select(option => other is null ? null : AddressFindings.CheckShared(pod, option, other)),
            .. ValidatorFindings.Check(pod),
            .. CheckKeys(pod, validator),
            AddressFindings.CheckPublicAddress(pod),
            .. PatchFindings.CheckPod(pod, ValidatorObjects.ReadPatch(validator)),
        ];
        return all.OfType<PodFinding>().OrderBy(finding => finding.Severity).DistinctBy(finding => (object?)finding.Option ?? finding);
    }

    private static Diagnostic Locate(FinalPod pod, PodFinding finding, string file)
    {
        var origin = finding.Option is { } option ? pod.Origins[option.Position] : null;
        var path = finding.IsOfCluster ? finding.Key : $"validators.{pod.Validator!.Name}.{origin?.Key ?? finding.Key}";
        var (line, column) = origin?.Word?.Place ?? FindNearest(path);
        var message = finding.Option is null ? finding.Message : $"{finding.Option.Written} {finding.Message}";
        return finding.ToDiagnostic(file) with { Line = line, Column = column, Path = path, Message = message };

        (int, int) FindNearest(string key) =>
            pod.Spec.Places.TryGetValue(key, out var place) || !key.Contains('.', StringComparison.Ordinal)
                ? place
                : FindNearest(key[..key.LastIndexOf('.')]);
    }

    private static IEnumerable<PodFinding> CheckKeys(FinalPod pod, ValidatorSpec validator)
    {
        if (!pod.Has("--entrypoint"))
        {
            yield return Warning("cluster", "without an entrypoint the validator finds no peers", "mainnet, testnet or devnet");
        }

        var cluster = pod.Cluster;
        if (cluster is not null && !pod.Has(AgaveOption.KnownValidator) && !pod.Has("--no-snapshot-fetch"))
        {
            yield return Warning(
                "knownValidators",
                "without known validators it accepts a snapshot from any node, even a tampered one",
                "identities that you trust",
                $"for Anza's list, add {FormatKnownValidators(cluster)}"
            ) with
            {
                IsAdvice = true,
            };
        }

        if (validator is { Failover: not FailoverMode.Off, Nodes.Count: < 2 })
        {
            yield return Warning("failover", "without a spare no node can take over", "a voteAccount and two nodes, or failover: off");
        }

        if (validator.HasRpcService && pod.Arguments.IsRpcOnLoopback)
        {
            yield return Warning(
                "rpcService",
                "the RPC listens on 127.0.0.1 alone, so connections to its Service are refused",
                "Talos' firewall (policies.hostFirewall), behind which the RPC listens on all addresses"
            );
        }

        // A validator without exclusive CPUs gets a different warning.
        if (cluster?.Name is "mainnet" or "testnet" && pod.OwnCpus is > 0 and < ValidatorHardware.MinThreads)
        {
            var expected = $"{ValidatorHardware.MinThreads} CPUs or more";
            yield return pod.OwnCpus == ValidatorPod.OwnCpus(pod.Node)
                ? Warning(
                    $"nodes.{pod.Node.Name}",
                    $"the validator gets only {pod.OwnCpus} of the CPUs of {pod.Node.Name}, and may fall behind",
                    expected,
                    ValidatorHardware.SuggestMoreThreads(pod.Node)
                )
                : Warning(
                    "patch.spec.containers.validator.resources",
                    $"the validator gets only {pod.OwnCpus} CPUs, and may fall behind",
                    expected
                );
        }
    }

    private static IEnumerable<PodFinding> NoteDropped(NodeCommandLine line) =>
        from dropped in line.Dropped.Distinct()
        group dropped.Option by dropped.Key into options
        select Warning(
            options.Key,
            $"Slipway sets keys, paths and ports from the spec, and leaves out the script's {string.Join(", ", options)}",
            null,
            "remove these options to end this warning"
        );

    private static IEnumerable<PodFinding> CheckVariables(FinalPod pod)
    {
        foreach (var (index, argument) in pod.Origins.Index().Where(one => one.Item.UnsetVariable is not null))
        {
            var option = pod.Arguments.Given.Last(option => option.Position <= index);
            var message = $"uses the variable {argument.UnsetVariable}, which nothing sets";
            const string Expected = "its value under variables, or in a Secret of variablesFrom";
            if (argument.UnsetVariable is "HOME" or "PWD" && PathFindings.Check(pod, option) is { Severity: Severity.Error } ofPath)
            {
                // The variable refers to a directory on another machine. Even if it were set, the path would be invalid in the pod, so
                // report that error instead.
                yield return ofPath;
                continue;
            }

            // In a list item, only the braces tell a reference from a literal dollar sign.
            yield return argument.Word!.IsOfScript || VariableReference.MayBeIn(argument.Text)
                ? Error(option, message, Expected, "Slipway runs no $(command), so write its result; single quotes keep a literal '$'")
                : Warning(option, $"{message}, so the client gets the text as it is", Expected);
        }
    }

    private static IEnumerable<PodFinding> CheckIgnoredVariables(ValidatorSpec validator, string node)
    {
        var shared = validator.Arguments;
        var own = validator.NodeArguments.GetValueOrDefault(node) ?? new();
        foreach (var name in shared.Locals.Concat(shared.Exports.Keys).Intersect(validator.Variables.Keys))
        {
            yield return Warning($"variables.{name}", $"the script sets {name} too, and uses its own value", "one of the two");
        }

        foreach (var name in own.Locals.Where(name => shared.Used.Contains(name) || !own.Used.Contains(name)))
        {
            var message = $"{name} is not exported, so it reaches neither the shared arguments nor the client";
            yield return Warning($"nodeArguments.{node}", message, $"export {name}=VALUE");
        }
    }

    private static PodFinding? CheckCluster(AgaveOption option, PublicCluster? cluster)
    {
        foreach (var other in PublicCluster.All.Where(other => cluster is not null && other != cluster))
        {
            if (option.Identifies(other.Name))
            {
                return Error(option, $"belongs to {other.Name}", $"none, or the one for {cluster!.Name}");
            }

            if (BuildFindings.BelongsTo(option, other))
            {
                return Warning(option, $"belongs to {other.Name}", $"one that belongs to {cluster!.Name}");
            }
        }

        return null;
    }

    /// <summary>
    /// Finds peers that belong to another Solana cluster. If every --known-validator does, one error is reported at the first of them.
    /// </summary>
    private static PodFinding? CheckPeers(FinalPod pod, AgaveOption option)
    {
        if (
            !option.NamesPeers
            || pod.Cluster is not { } cluster
            || option.Values.Select(FindOther).FirstOrDefault(one => one is not null) is not { } other
        )
        {
            return null;
        }

        var list = pod.Arguments.Given.Where(same => same.Name == option.Name).ToList();
        var isNeeded = option.Name == AgaveOption.KnownValidator && !pod.Has("--no-snapshot-fetch");
        if (!isNeeded || list.SelectMany(same => same.Values).Any(identity => FindOther(identity) is null))
        {
            return Warning(option, $"belongs to {other.Name}", $"one that belongs to {cluster.Name}");
        }

        var message = $"belongs to {other.Name}; with no known validator on {cluster.Name}, the client finds no snapshot and exits";
        return option == list[0]
            ? Error(option, message, null, $"replace them all, for example with {FormatKnownValidators(cluster)}")
            : null;

        PublicCluster? FindOther(string identity) =>
            PublicCluster.All.FirstOrDefault(known => known != cluster && known.KnownValidators.Contains(identity));
    }

    private static string FormatKnownValidators(PublicCluster cluster) =>
        $"knownValidators: [{string.Join(", ", cluster.KnownValidators)}]";

    private static PodFinding? CheckOwner(AgaveOption option, ValidatorSpec validator)
    {
        var instead = (option.Name, validator.VoteAccount) switch
        {
            ("--vote-account", var account) when option.Value != account => "its address under voteAccount",
            ("--identity", not null) => "the key in the Secret, by 'slipway up --identity FILE': only the holder starts with it",
            ("--tower", not null) => "the tower in the ledger directory, from where a switch copies it",
            ("--require-tower" or "--check-vote-account", not null) => "a command line without it: a spare would not start",
            ("--no-voting", not null) => "either voteAccount or this option",
            _ => null,
        };
        var hint =
            option.Name == "--vote-account"
                ? "write the right address under voteAccount, and leave the option out"
                : "leave the option out";
        return instead is null ? null : Error(option, "cannot be given here", instead, hint);
    }
}
