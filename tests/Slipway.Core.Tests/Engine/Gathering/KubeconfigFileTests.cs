using Slipway.Core.Access;
using Slipway.Core.Access.Effects;
using Slipway.Core.Secrets;
using Slipway.Talos.Pki;
using Slipway.Testing.Credentials;

namespace Slipway.Core.Tests.Engine.Gathering;

public sealed class KubeconfigFileTests : IDisposable
{
    private static readonly KubernetesAccess Fresh = Access(TestSecrets.Bundle.Kubernetes, TimeSpan.FromDays(365));

    private readonly string _path = Path.GetTempFileName();

    [Fact]
    public void One_that_was_just_written_stays() => Assert.Null(Problem(Fresh));

    [Fact]
    public void One_that_kubectl_wrote_anew_stays()
    {
        var text = Fresh
            .ToKubeconfig()
            .Reveal()
            .Replace("\"", "", StringComparison.Ordinal)
            .Replace("namespace: default", "namespace: jupiter", StringComparison.Ordinal);

        Assert.Null(Problem(text + "preferences: {}\n"));
    }

    [Fact]
    public void It_is_renewed_a_month_before_its_end_and_after_it()
    {
        Assert.Null(Problem(Access(TestSecrets.Bundle.Kubernetes, TimeSpan.FromDays(31))));
        Assert.Contains("expires on", Problem(Access(TestSecrets.Bundle.Kubernetes, TimeSpan.FromDays(29))), StringComparison.Ordinal);
        Assert.Contains("expired on", Problem(Access(TestSecrets.Bundle.Kubernetes, TimeSpan.FromMinutes(-5))), StringComparison.Ordinal);
    }

    [Fact]
    public void One_that_ends_with_its_CA_is_not_renewed_for_ever()
    {
        var last = Access(TestSecrets.Bundle.Kubernetes, TimeSpan.FromDays(3));
        File.WriteAllText(_path, last.ToKubeconfig().Reveal());

        Assert.Null(KubeconfigFile.Problem(_path, last, TestSecrets.Now));
    }

    [Fact]
    public void One_of_another_cluster_endpoint_or_key_is_replaced()
    {
        var other = Access(TestSecrets.Create(new(1, 13, 0)).Kubernetes, TimeSpan.FromDays(365));

        Assert.Contains("another cluster", Problem(other), StringComparison.Ordinal);
        Assert.Contains("another cluster", Problem(other with { Ca = Fresh.Ca }), StringComparison.Ordinal);
        Assert.Contains("another cluster", Problem(Fresh with { Ca = other.Ca }), StringComparison.Ordinal);
        Assert.Contains("https://10.0.0.9:6443", Problem(Fresh with { Server = "https://10.0.0.9:6443" }), StringComparison.Ordinal);
        Assert.Contains(
            "cannot be read",
            Problem(Fresh with { Client = Fresh.Client with { Key = other.Client.Key } }),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void One_that_was_cut_anywhere_is_replaced()
    {
        var text = Fresh.ToKubeconfig().Reveal();
        var needed = text.IndexOf("contexts:", StringComparison.Ordinal) - 2;

        Assert.All(Enumerable.Range(0, needed / 7), i => Assert.NotNull(Problem(text[..(i * 7)])));
    }

    /// <summary>
    /// What an API server or a node may have written there: each line makes kubectl run a program, send a file or trust anybody.
    /// </summary>
    [Theory]
    [InlineData("exec: {command: touch}")]
    [InlineData("\"exec\": {command: touch}")]
    [InlineData("'exec': {command: touch}")]
    [InlineData("\"\\x65xec\": {command: touch}")]
    [InlineData("\"\\u0065xec\": {command: touch}")]
    [InlineData("!!binary ZXhlYw==: {command: touch}")]
    [InlineData("!!str exec: {command: touch}")]
    [InlineData("? exec\n    : {command: touch}")]
    [InlineData("&a exec: {command: touch}")]
    [InlineData("EXEC: {command: touch}")]
    [InlineData("Exec: {command: touch}")]
    [InlineData("exec :  {command: touch}")]
    [InlineData("exec:\n      command: touch")]
    [InlineData("exec:\n      apiVersion: client.authentication.k8s.io/v1\n      command: touch")]
    [InlineData("<<: {exec: {command: touch}}")]
    [InlineData("<<: *a")]
    [InlineData("name: {exec: {command: touch}}")]
    [InlineData("auth-provider: {name: oidc}")]
    [InlineData("auth-provider:\n      name: gcp\n      config: {cmd-path: touch}")]
    [InlineData("tokenFile: /etc/hostname")]
    [InlineData("token: abc")]
    [InlineData("client-certificate: /etc/hostname")]
    [InlineData("client-key: /etc/hostname")]
    [InlineData("certificate-authority: /etc/hostname")]
    [InlineData("insecure-skip-tls-verify: true")]
    [InlineData("proxy-url: http://192.0.2.1:8080")]
    [InlineData("tls-server-name: example.org")]
    [InlineData("as: system:admin")]
    [InlineData("username: a\n    password: b")]
    [InlineData("extensions: [{name: a, extension: {}}]")]
    [InlineData("server: https://192.0.2.1:6443")]
    [InlineData("kind: \"Config\\nexec: {command: touch}\"")]
    [InlineData("kind: Config # \u2028    exec: {command: touch}")]
    [InlineData("kind: Config\r    exec: {command: touch}")]
    [InlineData("kind: Config\u0085    exec: {command: touch}")]
    [InlineData("--- {users: [{name: a, user: {exec: {command: touch}}}]}")]
    public void One_that_says_anything_else_is_replaced(string line)
    {
        var text = Fresh.ToKubeconfig().Reveal();

        Assert.NotNull(Problem(text.Replace("    client-key-data:", $"    {line}\n    client-key-data:", StringComparison.Ordinal)));
        Assert.NotNull(Problem(text + line + "\n"));
    }

    public void Dispose() => File.Delete(_path);

    private string? Problem(KubernetesAccess there) => Problem(there.ToKubeconfig().Reveal());

    private string? Problem(string text)
    {
        File.WriteAllText(_path, text);
        return KubeconfigFile.Problem(_path, Fresh, TestSecrets.Now);
    }

    private static KubernetesAccess Access(PemPair ca, TimeSpan lifetime) =>
        new("prod", "https://10.0.0.10:6443", ca.Certificate, ClientIdentity.MintKubernetesAdmin(ca, lifetime, TestSecrets.Now).Pair);
}
