namespace Slipway.Testing.Images;

/// <summary>
/// A script in the place of Talos' imager. It fails if a folder or key that the profile names is missing, and writes an archive as the
/// imager lays it out, whose one layer holds the profile.
/// </summary>
internal static class StandInImager
{
    private const string Script = """
        #!/bin/sh
        set -e
        [ "$1" = "-" ] && [ "$2" = "--output" ] || { echo "usage: imager -"; exit 64; }
        cd "$3"
        cat > profile.yaml
        sed -n 's/.*ociPath: "\(.*\)"/\1\/index.json/p; s/.*\(key\|cert\)Path: "\(.*\)"/\2/p' profile.yaml | while read -r file; do
            [ -f "$file" ] || { echo "open $file: no such file or directory"; exit 1; }
        done
        gzip -n < profile.yaml > layer.tar.gz
        echo '{"architecture": "amd64", "os": "linux"}' > sha256:config
        base=$(sed -n 's/^    imageRef: //p' profile.yaml)
        echo "[{\"Config\": \"sha256:config\", \"RepoTags\": [\"$base\"], \"Layers\": [\"layer.tar.gz\"]}]" > manifest.json
        tar --mtime=@0 --remove-files -cf installer-amd64.tar sha256:config layer.tar.gz manifest.json profile.yaml

        """;

    /// <returns>Its path.</returns>
    public static string Write(string folder, string script = Script) => Executables.Write(Path.Combine(folder, "imager"), script);
}
