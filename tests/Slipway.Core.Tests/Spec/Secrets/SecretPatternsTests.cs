using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using CsCheck;
using Slipway.Core.Planning;
using Slipway.Core.Support;

namespace Slipway.Core.Tests.Spec.Secrets;

public sealed class SecretPatternsTests
{
    [Fact]
    public void Command_lines_and_headers_of_pods_are_masked_as_a_whole()
    {
        var pod = JsonNode.Parse(
            """
            {"spec":{"containers":[{"name":"a","command":["run","--password","hunter22"],"args":["-phunter33"],
            "livenessProbe":{"httpGet":{"httpHeaders":[{"name":"Authorization","value":"hunter44"}]}}}]}}
            """
        )!;

        ObjectCleaner.Clean(pod, SecretPlaces.None);

        Assert.DoesNotContain("hunter", pod.ToJsonString(), StringComparison.Ordinal);
        Assert.Equal("a", (string?)pod["spec"]!["containers"]![0]!["name"]);
    }

    [Fact]
    public void A_private_key_is_masked_however_it_lies_in_a_text()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var rsa = RSA.Create(2048);
        foreach (var pem in (string[])[key.ExportPkcs8PrivateKeyPem(), rsa.ExportPkcs8PrivateKeyPem(), rsa.ExportRSAPrivateKeyPem()])
        {
            var secrets = pem.Split('\n').Where(line => !line.StartsWith('-')).ToList();
            string[] texts =
            [
                pem,
                pem.ReplaceLineEndings("\\n"),
                string.Concat(pem.Split('\n').Select(line => $"2026-12-17T16:27:58.1Z stderr F {line}\n")),
                // A log that was cut at its beginning.
                $"{string.Join('\n', pem.Split('\n').Skip(2))}\nlater",
                $"ca.key: {Convert.ToBase64String(Encoding.UTF8.GetBytes(pem))}",
            ];

            Assert.All(texts, text =>
            {
                var masked = SecretPatterns.Mask(text);
                Assert.All(secrets, secret => Assert.DoesNotContain(secret, masked, StringComparison.Ordinal));
                Assert.DoesNotContain(text.Split(' ')[^1], masked, StringComparison.Ordinal);
            });
        }
    }

    [Fact]
    public void Random_keys_are_masked_without_a_name()
    {
        Gen.Byte.Array[32]
            .Sample(
                bytes =>
                {
                    string[] forms = [Convert.ToBase64String(bytes), Convert.ToHexStringLower(bytes), Convert.ToHexString(bytes)];
                    return Array.TrueForAll(forms, form => !SecretPatterns.Mask($"x {form} y").Contains(form, StringComparison.Ordinal));
                },
                iter: 5_000
            );
    }

    [Theory]
    [InlineData("kubeadm join --token 4nkd29.k2md82nd92md9sk2", "k2md82nd92md9sk2")]
    [InlineData("curl https://user:hunter22@rpc.example/", "hunter22")]
    [InlineData("{\"api-key\": \"3f2a9c\"}", "3f2a9c")]
    [InlineData("{\\\"password\\\":\\\"hunter22\\\"}", "hunter22")]
    [InlineData("rpc: https://rpc.example/?api-key=0f9e8d7c-1234", "0f9e8d7c-1234")]
    [InlineData("Authorization: Bearer abcdef.ghi", "abcdef.ghi")]
    [InlineData("HUBBLE_PASSWORD=hunter22", "hunter22")]
    [InlineData("password=trueLove99", "trueLove99")]
    [InlineData("password: 48151623", "48151623")]
    [InlineData("{\"password\": \"correct horse battery\", \"user\": \"a\"}", "battery")]
    [InlineData("{\\\"password\\\":\\\"correct horse\\\"}", "horse")]
    [InlineData("--certificate-key c0ffee77", "c0ffee77")]
    [InlineData("eyJhbGciOiJSUzI1NiJ9.eyJzdWIiOiJhIn0.c2ln", "c2ln")]
    public void A_named_secret_is_masked_however_short_it_is(string text, string secret) =>
        Assert.DoesNotContain(secret, SecretPatterns.Mask(text), StringComparison.Ordinal);

    [Fact]
    public void A_validators_keypair_is_masked()
    {
        var keypair = $"[{string.Join(", ", Enumerable.Range(100, 64))}]";

        Assert.Equal("identity: \"***\"", SecretPatterns.Mask($"identity: {keypair}"));
    }

    // What a helper needs must stay.
    [Theory]
    [InlineData("time=\"2026-12-17T16:31:06Z\" level=fatal msg=\"Failed to compile XDP program\" error=\"device or resource busy\"")]
    [InlineData("quay.io/cilium/cilium@sha256:2a3d4ef0b5b3c1f7e9a4b6d8c0e2f4a6b8d0c2e4f6a8b0d2c4e6f8a0b2c4d6e8")]
    [InlineData("/apis/cilium.io/v2/ciliumclusterwidenetworkpolicies/slipway-validator-host-firewall")]
    [InlineData("cilium.io/v2/CiliumClusterwideNetworkPolicy in kube-system/cilium-operator-6fb8dbd88c-mdrg9")]
    [InlineData("{\"serviceAccountToken\": true, \"uid\": \"ab543287-9827-4a65-abd3-59fb00441913\"}")]
    [InlineData("k8s:io.cilium.k8s.namespace.labels.kubernetes.io/metadata.name=kube-system 10.9.0.21:8899 2001:db8::1")]
    public void What_a_helper_needs_stays(string text) => Assert.Equal(text, SecretPatterns.Mask(text));

    [Fact]
    public void Real_answers_of_agents_stay_readable()
    {
        foreach (var file in RecordedFiles.Find("cilium", "*.*"))
        {
            var text = File.ReadAllText(file);
            var masked = SecretPatterns.Mask(text);

            Assert.True(masked.Length > text.Length * 0.9, $"{file}: {text.Length - masked.Length} of {text.Length} characters are gone");
            Assert.Equal(IsJson(text), IsJson(masked));
        }
    }

    private static bool IsJson(string text)
    {
        try
        {
            return JsonNode.Parse(text) is not null;
        }
        catch (JsonException)
        {
            return false;
        }
    }

    [Fact]
    public void The_value_of_a_pods_variable_is_no_part_of_a_bundle()
    {
        var pod = JsonNode.Parse(
            """
            {"metadata": {"managedFields": [1], "annotations": {"kubectl.kubernetes.io/last-applied-configuration": "hunter22"}},
             "spec": {"containers": [{"env": [{"name": "A", "value": "hunter22"}, {"name": "B", "valueFrom": {"fieldRef": {}}}]}]}}
            """
        );
        ObjectCleaner.Clean(pod, SecretPlaces.None);

        Assert.DoesNotContain("hunter22", pod!.ToJsonString(), StringComparison.Ordinal);
        Assert.Equal("***", (string?)pod["spec"]!["containers"]![0]!["env"]![0]!["value"]);
    }

    [Fact]
    public void A_long_text_keeps_its_end()
    {
        var item = SupportText.Prepare("log", string.Concat(Enumerable.Range(0, 700_000).Select(number => $"line {number}\n")));

        Assert.StartsWith("line ", item.Text!, StringComparison.Ordinal);
        Assert.EndsWith("line 699999\n", item.Text!, StringComparison.Ordinal);
        Assert.True(item.Text!.Length <= 4 * 1024 * 1024);
        Assert.StartsWith("only the last", item.Problem!, StringComparison.Ordinal);
    }
}
