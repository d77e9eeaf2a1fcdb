using System.Text.Json.Nodes;

namespace Slipway.Core.Validators;

/// <summary>
/// Detects a Secret that lacks the identity file. A common cause is that 'kubectl create secret --from-file' uses the original file name as
/// the key.
/// </summary>
internal static class MissingIdentity
{
    /// <returns>Null if the Secret has the file or does not exist. The advice contains only file names, never their content.</returns>
    public static Advice? Find(PodReference file, JsonObject? secret)
    {
        var id = file.Id;
        var names = secret.FieldKeys("data").ToList();
        if (secret is null || names.Contains(file.Key!))
        {
            return null;
        }

        // The Secret may also contain a vote account's or a withdrawer's keypair, so the operator must confirm the choice.
        var likely = names
            .OrderByDescending(name => IdentityFile.ReadPublicKey(secret.FieldText("data", name)) is not null)
            .ThenByDescending(name => name.Contains("identity", StringComparison.OrdinalIgnoreCase))
            .ThenByDescending(name => name.Contains("validator", StringComparison.OrdinalIgnoreCase))
            .FirstOrDefault();
        if (likely is null)
        {
            return new(
                $"{id} has no key {file.Key}: it is empty",
                $"with the identity's keypair as FILE, run: kubectl delete secret {id.Name} -n {id.Namespace} && "
                    + $"kubectl create secret generic {id.Name} -n {id.Namespace} --from-file={file.Key}=FILE && slipway up"
            );
        }

        var copy = $$"""[{"op":"copy","from":"/data/{{likely}}","path":"/data/{{file.Key}}"}]""";
        return new(
            $"{id} has no key {file.Key}, only {ShortList.Names(names, 5)}",
            $"if {likely} is the identity's keypair, run: kubectl patch secret {id.Name} -n {id.Namespace} --type json "
                + $"-p {ShellText.Quote(copy)} && slipway up"
        );
    }
}
