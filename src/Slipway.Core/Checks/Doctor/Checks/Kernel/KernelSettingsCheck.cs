namespace Slipway.Core.Doctor.Checks.Kernel;

/// <summary>Settings that the config makes, each against the file in which the kernel has it.</summary>
internal abstract class KernelSettingsCheck : NodeCheck
{
    /// <summary>Suggested fix for a wrong value.</summary>
    protected abstract string Fix { get; }

    public override IEnumerable<string> Files(NodeSubject subject) => Settings(subject.Intent).Select(setting => setting.Path);

    public override IEnumerable<CheckLine> Evaluate(NodeSubject subject)
    {
        if (Settings(subject.Intent).Count == 0)
        {
            yield return NotApplicable("the machine config has none");
        }

        foreach (var setting in Settings(subject.Intent))
        {
            var content = subject.File(setting.Path);
            yield return content.Text is { } text
                ? Result(IsSame(setting.Value, text), setting.Value, text, Fix, setting.Key)
                : Unread(setting.Path, content, () => Absent(setting), setting.Key);
        }
    }

    protected abstract IReadOnlyList<KernelSetting> Settings(NodeIntent intent);

    /// <summary>The kernel parts numbers by tabs.</summary>
    protected virtual bool IsSame(string expected, string found) =>
        expected
            .Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)
            .SequenceEqual(found.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));

    /// <summary>The line for a file that is not there.</summary>
    protected abstract CheckLine Absent(KernelSetting setting);
}
