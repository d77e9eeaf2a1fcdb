using System.Text.Json.Nodes;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Validators.Effects;

/// <summary>Reads everything that a <see cref="NextPodFacts"/> depends on from Kubernetes. Changes nothing.</summary>
internal sealed class NextPodFactsReader(ICluster kubernetes, PairAccess pairs)
{
    private static readonly TimeSpan s_keygenTimeout = TimeSpan.FromSeconds(10);

    public static NextPodFactsReader For(RunContext run) => new(run.Kubernetes, PairAccess.For(run));

    /// <summary>Gathers the facts about the next pod of each running validator that the plan restarts.</summary>
    public async Task<IReadOnlyList<NextPodFacts>> GatherPlannedAsync(
        DesiredState desired,
        ObservedState observed,
        CancellationToken cancellationToken
    )
    {
        var restarted = ValidatorPlanner.Restart(desired, observed).Select(action => action.Target).ToHashSet();

        // A rollback restarts validators before it changes any node.
        var moment = desired.FormerValidators is null ? StartMoment.AfterUp : StartMoment.Now;
        var running = ValidatorPlanner
            .Sets(desired, observed)
            .Where(set => restarted.Contains(set.Node.Name) && set.Live?.Set.Id == set.Wanted.Id)
            .Where(set => set.Live!.Pod is { IsUp: true } && observed.Cluster.NodeFor(set.Node) is { Ready: true });
        return await InParallel.SelectAsync(
            running.ToList(),
            (set, token) => GatherAsync(set.Node, set.Wanted, moment, token),
            cancellationToken
        );
    }

    public async Task<NextPodFacts> GatherAsync(NodeSpec node, StatefulSetView set, StartMoment moment, CancellationToken cancellationToken)
    {
        var id = set.PodId;
        var seen = new ClusterObservation { Nodes = await kubernetes.NodesAsync(cancellationToken) }.NodeFor(node);
        var name = seen?.Name ?? node.Name;
        var pods = await kubernetes.ObjectsAsync("v1", "Pod", cancellationToken);
        var quotas = await kubernetes.ObjectsAsync("v1", "ResourceQuota", cancellationToken);
        var present = PodView.From(pods.FirstOrDefault(pod => pod.Id == id)?.Content);
        var (admitted, rejection) = await TryAdmissionAsync(set, cancellationToken);
        var missing = await FindMissingAsync(set, cancellationToken);
        return new(node, set, moment)
        {
            Present = present,
            Pod = admitted,
            Rejection = rejection,
            Seen = seen,
            NodeStatus = (await kubernetes.GetAsync(new("v1", "Node", "", name), cancellationToken))?["status"],
            Neighbors = [.. pods.Where(pod => pod.Id != id && new PodView(pod.Content).Node == name)],
            Quotas = [.. quotas.Where(quota => quota.Id.Namespace == id.Namespace)],
            Missing = missing,
            MissingIdentity = missing.Contains(set.KeyFile) ? await kubernetes.FindMissingIdentityAsync(set, cancellationToken) : null,
            Key = present is { IsUp: true } ? await ReadKeyAsync(set, present, cancellationToken) : null,
        };
    }

    private async Task<(JsonNode? Pod, string? Rejection)> TryAdmissionAsync(StatefulSetView set, CancellationToken cancellationToken)
    {
        var pod = set.Template.Json.DeepClone().AsObject();
        pod["metadata"] ??= new JsonObject();
        var metadata = pod["metadata"]!;
        pod["apiVersion"] = "v1";
        pod["kind"] = "Pod";
        metadata["name"] = $"{set.Id.Name}-next";
        metadata["namespace"] = set.Id.Namespace;
        foreach (var claim in set.Claims)
        {
            (pod.Field("spec", "volumes") as JsonArray)?.Add((JsonNode)new JsonObject { ["name"] = claim });
        }

        try
        {
            return ((await kubernetes.CreateInDryRunAsync(Manifest.Read(pod), cancellationToken))["spec"], null);
        }
        catch (SlipwayException error) when (error is { Reason: FailureReason.Rejected, Found: { } found })
        {
            return (null, found.Contains("exceeded quota", StringComparison.Ordinal) ? null : Excerpt.Clean(found, 500));
        }
    }

    private async Task<IReadOnlyList<PodReference>> FindMissingAsync(StatefulSetView set, CancellationToken cancellationToken)
    {
        List<PodReference> missing = [];
        foreach (var same in PodReference.List(set.Template.Spec, set.Id.Namespace).GroupBy(one => one.Id))
        {
            if (!await kubernetes.ExistsAsync(same.Key, cancellationToken))
            {
                missing.Add(new(same.Key));
            }
            else if (same.Where(one => one.Key is not null).ToList() is [_, ..] keys)
            {
                var live = await kubernetes.GetAsync(same.Key, cancellationToken);
                missing.AddRange(keys.ExceptBy(live.FieldKeys("data").Concat(live.FieldKeys("binaryData")), one => one.Key));
            }
        }

        return [.. missing, .. await FindMissingVariablesAsync(set, cancellationToken)];
    }

    /// <summary>The kubelet passes a reference without a value to the client as text.</summary>
    private async Task<List<PodReference>> FindMissingVariablesAsync(StatefulSetView set, CancellationToken cancellationToken)
    {
        var missing = PodReference.ListVariables(set.Template.Spec, set.Id.Namespace).ToList();
        foreach (var (id, prefix) in PodReference.ListVariableSources(set.Template.Spec, set.Id.Namespace))
        {
            if (missing.Count > 0 && await kubernetes.GetAsync(id, cancellationToken) is { } source)
            {
                missing.RemoveAll(variable => source.FieldKeys("data").Any(key => prefix + key == variable.Key));
            }
        }

        return missing;
    }

    /// <summary>Checks the identity keypair that the next pod will mount. Only the public key leaves this method.</summary>
    private async Task<IdentityKey?> ReadKeyAsync(StatefulSetView set, PodView present, CancellationToken cancellationToken)
    {
        if (set.Voter is not { } validator || set.KeyFile is not { } file)
        {
            return null;
        }

        var pair = await pairs.ObserveAsync(validator, cancellationToken);
        var holder = pair.Voter ?? pair.Recorded;
        if (pair.Identity is not { } identity || holder?.Identity is not { } voting)
        {
            return null;
        }

        // During an identity change, a spare may already have the new key. The holder must not have it, because it would stop voting if it
        // restarted with that key.
        var isSpare = holder.Node != set.Node;
        var next = isSpare ? pair.AccountIdentity ?? identity : identity;
        var content = await ReadAsync(file);
        var key = new IdentityKey(file, IdentityFile.ReadPublicKey(content), [identity, voting, next])
        {
            Unstaked = pair.On(set.Node)?.UnstakedKey,
        };
        if (key.Found is not null || PodReference.FindIdentity(present.Spec, set.Id.Namespace) is not { } mounted)
        {
            return key;
        }

        // The client may accept a format that Slipway cannot parse, so solana-keygen checks the file in the running pod.
        var podHasSameFile = mounted == file || await ReadAsync(mounted) == content;
        return podHasSameFile ? await AskKeygenAsync(set, key, cancellationToken) : key;

        async Task<string> ReadAsync(PodReference one) =>
            (await kubernetes.GetAsync(one.Id, cancellationToken)).FieldText("data", one.Key!);
    }

    /// <returns>Null if the image has no solana-keygen.</returns>
    private async Task<IdentityKey?> AskKeygenAsync(StatefulSetView set, IdentityKey key, CancellationToken cancellationToken)
    {
        try
        {
            var answer = await kubernetes.ExecInClientAsync(
                set,
                ["solana-keygen", "pubkey", HolderScripts.StakedKey],
                s_keygenTimeout,
                cancellationToken
            );
            var found = answer.Output.Trim();
            return key with { Found = ValidatorAnswers.IsKey(found) ? found : null };
        }
        catch (SlipwayException error) when (error.Message.Contains("executable file not found", StringComparison.Ordinal))
        {
            return null;
        }
    }
}
