using Slipway.Core.Spec.Reading;

namespace Slipway.Core.Spec.Rules;

/// <summary>Rules for <c>validators</c>.</summary>
internal static class ValidatorRules
{
    public static void Check(SpecValue root, SpecFindings findings)
    {
        var validators = root.ItemsOf("validators");
        Unique(validators.Select(validator => validator.Find("name")), "another validator has this name", null);
        Unique(
            validators.Select(validator => validator.Find("voteAccount")),
            "another validator has this vote account",
            "to run a spare, list both nodes under one validator"
        );
        Unique(validators.SelectMany(validator => validator.ItemsOf("nodes")), "this node already has a validator", null);

        foreach (var same in validators.GroupBy(SecretOf).Where(same => same.DistinctBy(validator => validator.TextOf("name")).Count() > 1))
        {
            findings.Error(
                same.Last(),
                $"two validators use the Secret {same.Key}, so they would have the same identity",
                "a separate Secret for each validator"
            );
        }

        string[] known = [.. root.ItemsOf("nodes").Select(node => node.TextOf("name")).OfType<string>()];
        foreach (var validator in validators)
        {
            foreach (
                var node in validator.ItemsOf("nodes").Where(node => root.Find("nodes")?.IsWhole == true && !known.Contains(node.Text))
            )
            {
                findings.Error(node, $"there is no node '{node.Text}'", "a name under nodes", DidYouMean.Hint(node.Text, known));
            }

            CheckArguments(validator, findings);
            CheckKnownValidators(validator, findings);
            if (validator.IsWhole && validator.ItemsOf("nodes") is [_, var spare] && validator.Find("voteAccount") is null)
            {
                findings.Error(spare, "a validator that does not vote cannot have a spare", "voteAccount, or one validator for each node");
            }

            CheckServiceName(validator, findings);
        }

        static string SecretOf(SpecValue validator) =>
            $"{validator.TextOf("namespace") ?? "validators"}/{validator.TextOf("secret") ?? $"{validator.TextOf("name")}-keys"}";

        void Unique(IEnumerable<SpecValue?> values, string message, string? hint)
        {
            foreach (var same in values.OfType<SpecValue>().GroupBy(value => value.Text).Where(same => same.Count() > 1))
            {
                findings.Error(same.Last(), $"{message}, in line {same.First().Line}", null, hint);
            }
        }
    }

    /// <summary>
    /// Checks that each entry of the known validators is a valid public key, because a truncated key can still match the pattern. The error
    /// blocks only changes to this validator. In contrast, an invalid vote account makes the whole spec unusable, because failover would
    /// watch an account that does not exist.
    /// </summary>
    private static void CheckKnownValidators(SpecValue validator, SpecFindings findings)
    {
        foreach (var key in validator.ItemsOf("knownValidators").Where(key => !SolanaKey.IsValid(key.Text)))
        {
            var place = ((int)key.Node.Start.Line, (int)key.Node.Start.Column);
            var expected = $"a validator's identity: {SolanaKey.Expected}";
            findings.Fault(FaultScope.Validator(validator.TextOf("name")), key, place, $"found '{key.Text}'", expected, null);
        }
    }

    private static void CheckServiceName(SpecValue validator, SpecFindings findings)
    {
        if (validator.BooleanOf("rpcService") is not true || validator.Find("name") is not { } name)
        {
            return;
        }

        var service = ValidatorSpec.RpcServiceName(name.Text);
        if (service.Length > 63 || char.IsAsciiDigit(service[0]))
        {
            findings.Error(name, $"Kubernetes refuses a Service named {service}", "a letter first, and at most 59 characters");
        }
    }

    private static void CheckArguments(SpecValue validator, SpecFindings findings)
    {
        var ofNodes = validator.Find("nodeArguments")?.Entries ?? new Dictionary<string, SpecValue>();
        var nodes = validator.ItemsOf("nodes").Select(node => node.Text).ToList();
        foreach (var (name, value) in ofNodes.Where(node => validator.Find("nodes")?.IsWhole == true && !nodes.Contains(node.Key)))
        {
            findings.Error(value, $"{name} is not a node of this validator", string.Join(" or ", nodes));
        }

        foreach (var value in ofNodes.Values)
        {
            Report(value, StartScript.Read(value.Node).Problems);
        }

        if (validator.Find("arguments") is { } shared)
        {
            var overrides = ofNodes.Values.Select(value => StartScript.Read(value.Node).Exports).Prepend(null);
            Report(shared, overrides.SelectMany(exports => StartScript.Read(shared.Node, exports).Problems).Distinct());
        }

        void Report(SpecValue value, IEnumerable<ScriptProblem> problems)
        {
            foreach (var problem in problems)
            {
                findings.Fault(FaultScope.Validator(validator.TextOf("name")), value, problem.Place, problem.Message, null, problem.Hint);
            }
        }
    }
}
