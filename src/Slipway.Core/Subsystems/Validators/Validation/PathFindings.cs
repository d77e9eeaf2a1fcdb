using static Slipway.Core.Validators.PodFinding;

namespace Slipway.Core.Validators;

/// <summary>Checks the paths in a validator's arguments against the volumes of its pod.</summary>
internal static class PathFindings
{
    public static PodFinding? Check(FinalPod pod, AgaveOption option) =>
        option.Name switch
        {
            "--ledger" when pod.IsLate(option.Value) => Error(option, "has a variable that Slipway cannot read", "the path itself"),
            "--ledger" or "--accounts" or "--snapshots" => CheckFolder(pod, option, $"disks.{option.Name[2..]} of the node sets it"),
            "--log" when option.NamesDataPath => CheckFolder(pod, option, "'slipway validator logs' then has the log"),
            _ when option.NamesDataPath => CheckFolder(pod, option, "Agave's default is on a data disk"),
            "--vote-account" when SolanaKey.LooksLikeOne(option.Value) => null,
            "--identity" or "--vote-account" or "--authorized-voter" => CheckKeyFile(pod, option),
            "--geyser-plugin-config" or "--runtime-plugin-config" => CheckConfigFile(pod, option) ?? CheckPlugin(pod, option),
            "--staked-nodes-overrides" => CheckConfigFile(pod, option),
            _ => null,
        };

    /// <summary>
    /// Reports an error if accounts and snapshots share a directory, because each creates a subdirectory named 'snapshots'. By default,
    /// both are stored with the ledger.
    /// </summary>
    public static PodFinding? CheckSharedFolder(FinalPod pod)
    {
        var all = AgaveOption.Parse(pod.CommandLine).ToLookup(option => option.Name);
        var arguments = pod.Arguments;
        var snapshots = all["--snapshots"].FirstOrDefault()?.Value ?? arguments.Ledger;
        var accounts = all["--accounts"].SelectMany(ListFolders).DefaultIfEmpty($"{arguments.Ledger}/accounts");
        var isShared = accounts.Any(path => Parts(path).SequenceEqual(Parts(snapshots)));
        var cause = arguments.Find("--snapshots") ?? arguments.Find("--accounts") ?? arguments.Find("--ledger");
        if (!isShared || cause is null)
        {
            return null;
        }

        return Error(
            cause,
            $"means that accounts and snapshots would both be stored in {snapshots}, and Agave refuses that",
            "separate directories for --accounts and --snapshots"
        );

        static IEnumerable<string> Parts(string path) => path.Split('/').Where(part => part is not ("" or "."));
    }

    private static IEnumerable<string> ListFolders(AgaveOption option) => option.Values.SelectMany(value => value.Split(','));

    private static PodFinding? CheckFolder(FinalPod pod, AgaveOption option, string otherwise)
    {
        var disks = ValidatorVolumes.Find(pod.Node).Select(volume => $"{ValidatorVolumes.Folder}/{volume}").ToList();
        return ListFolders(option).FirstOrDefault(path => !Fits(path)) is { } wrong
            ? Error(
                option,
                $"'{wrong}' is on no data disk: it would fill the system disk, and be lost with the pod",
                $"a path in {string.Join(" or ", disks)}",
                $"leave the option out; {otherwise}"
            )
            : null;

        // The ledger must be on a data disk: it contains the holder record, which Slipway reads from the node while the pod is down.
        bool Fits(string path) => disks.Exists(disk => PodJson.IsBelow(path, disk)) || (option.Name != "--ledger" && pod.IsWritable(path));
    }

    private static PodFinding? CheckKeyFile(FinalPod pod, AgaveOption option)
    {
        if (option.Values.FirstOrDefault(path => pod.FindMount(path) is null) is not { } missing)
        {
            return null;
        }

        return Error(
            option,
            $"'{missing}' is neither in the Secret {pod.Secret} nor in another volume, and Agave ends without it",
            $"{AgaveArguments.KeysFolder}/NAME for a file of the Secret",
            option.Name == "--vote-account"
                ? "write the account's address, which 'solana-keygen pubkey FILE' prints"
                : "leave the option out if the file is the identity; add any other file to the Secret"
        );
    }

    private static PodFinding? CheckConfigFile(FinalPod pod, AgaveOption option) =>
        option.Values.FirstOrDefault(path => pod.FindMount(path) is null && !pod.IsLate(path)) is { } missing
            ? Warning(
                option,
                $"'{missing}' is in no volume of the pod, and Agave ends unless the image has it",
                $"a mounted file, such as {AgaveArguments.KeysFolder}/NAME for one in the Secret {pod.Secret}"
            )
            : null;

    /// <summary>
    /// Warns of a plugin config on a data disk, which Talos 1.14 and later mount noexec (Talos: UserMountSpec.Secure). The library's path
    /// appears only inside the config, but the library is usually in the same directory.
    /// </summary>
    private static PodFinding? CheckPlugin(FinalPod pod, AgaveOption option) =>
        pod.Spec.TalosOf(pod.Node).IsAtLeast(1, 14) && option.Values.FirstOrDefault(pod.IsOnDataDisk) is { } path
            ? Warning(
                option,
                $"'{path}' is on a data disk, which Talos mounts noexec from 1.14 on: a plugin's library there does not load",
                "the library in the image or in an emptyDir",
                "let an init container copy the library and its config into an emptyDir, "
                    + "as docs/reference/validators.md#patch-the-pod shows"
            )
            : null;
}
