//! Tests the container image the way container engines start it: from its layers, without root, on a read-only file
//! system.

use std::process::Command;

use anyhow::{Result, ensure};
use woad_tests::guide::repository_root;
use woad_tests::hosts::HostNetwork;
use woad_tests::skip_test;

/// Unpacks the image and starts it twice: with a volume owned by another user, and with one that it owns.
const SCRIPT: &str = r#"
set -euo pipefail
cd "$1"
mkdir image root
tar -xf woad-*.oci.tar -C image
blob() { echo "image/blobs/sha256/${1#sha256:}"; }
manifest=$(blob "$(jq -r '.manifests[0].digest' image/index.json)")
config=$(blob "$(jq -r .config.digest "$manifest")")
jq -r '.layers[].digest' "$manifest" | while read -r layer; do tar -xf "$(blob "$layer")" -C root; done
[[ $(jq -r .config.User "$config") == 65532:65532 ]]
entry=$(jq -r '.config.Entrypoint | join(" ")' "$config")

mount --bind root root
mkdir volume
mount -t tmpfs -o mode=755 tmpfs volume
mount --bind volume root/var/lib/woad
mount -o remount,bind,ro root
inside=(env -i PATH=/usr/sbin:/usr/bin WOAD_HTTPS_PLAIN=true WOAD_HTTPS_LISTEN=127.0.0.1:8443
    WOAD_PEER_LISTEN=127.0.0.1:7443 chroot --userspec=65532:65532 root)

code=0
"${inside[@]}" $entry 2>foreign.log || code=$?
echo "foreign volume: exit code $code: $(cat foreign.log)"
[[ $code == 78 && $(wc -l <foreign.log) == 1 ]]
grep -q /var/lib/woad foreign.log

chown 65532:65532 volume
"${inside[@]}" $entry >node.log 2>&1 &
node=$!
trap 'kill -KILL $node' EXIT
until "${inside[@]}" /usr/bin/woadctl cluster init >/dev/null 2>init.log; do
    kill -0 $node || { cat node.log; exit 1; }
    sleep 0.1
done
until curl -sf http://127.0.0.1:8443/readyz; do sleep 0.1; done
trap - EXIT
kill $node
wait $node
"#;

fn run_scenario(hosts: &HostNetwork) -> Result<()> {
    let dir = hosts.share_dir();
    let built = Command::new(repository_root().join("scripts/image.sh")).arg(&dir).output()?;
    ensure!(built.status.success(), "{}", String::from_utf8_lossy(&built.stderr));
    let output = Command::new("timeout").args(["30", "bash", "-c", SCRIPT, "bash"]).arg(&dir).output()?;
    let [stdout, stderr] = [&output.stdout, &output.stderr].map(|text| String::from_utf8_lossy(text));
    ensure!(output.status.success(), "{}: {stdout}\n{stderr}", output.status);
    Ok(())
}

#[test]
fn the_container_image_needs_neither_root_nor_a_disk_of_its_own() -> Result<()> {
    if Command::new("buildah").arg("--version").output().is_err() {
        return skip_test("buildah is missing");
    }
    let hosts = HostNetwork::enter("image::the_container_image_needs_neither_root_nor_a_disk_of_its_own")?;
    hosts.map_or(Ok(()), |hosts| run_scenario(&hosts))
}
