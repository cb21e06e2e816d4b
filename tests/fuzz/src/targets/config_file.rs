//! Fuzzes the configuration file.

use crate::Target;

pub(super) const TARGET: Target = Target {
    name: "config_file",
    run: target,
    seeds: || {
        crate::text_seeds(&[
            "[node]\ndata_dir = \"/var/lib/woad\"\n[https]\nlisten = [\"0.0.0.0:8443\"]\ntrusted_proxies = [\"10.0.0.0/24\"]\nplain = false\n[peer]\nlisten = \"0.0.0.0:7000\"\n",
            "[operations]\nlisten = [\"127.0.0.1:9100\"]\n[log]\nlevel = \"info\"\nformat = \"json\"\n[limits]\n[cluster]\njoin_token = \"secret-secret-secret\"\n",
        ])
    },
    dictionary: &[
        "[node]\n",
        "[https]\n",
        "listen = ",
        "\"10s\"",
        "[[",
        "a.b.c = 1\n",
        "\"\"\"",
        "'''",
        "{a={a=",
        "inf",
        "1979-05-27T07:32:00Z",
        "\\U0010ffff",
        "[[[[[[[[",
        "trusted_proxies",
    ],
    rounds: 1500,
};

const SECRET: &str = "secret-secret";

/// Checks that arbitrary text yields either an error or a configuration, and that the output of neither reveals the
/// value of a secret setting.
pub fn target(data: &[u8]) {
    let Some(text) = crate::as_utf8(data) else { return };
    let file = TEMP_DIR.with(|dir| {
        let path = dir.path().join("woad.toml");
        std::fs::write(&path, text).expect("cannot write the file");
        woad::config::load(Some(&path), [])
    });
    let is_secret_only_in_token =
        text.lines().all(|line| line.starts_with("join_token = \"") || !line.contains(SECRET));
    let output = match file {
        Ok(config) => serde_json::to_string(&config).expect("the settings must serialise"),
        Err(error) => error.to_string(),
    };
    assert!(!output.contains('\n'), "the output must be one line");
    assert!(!is_secret_only_in_token || !output.contains(SECRET), "the output contains the secret: {output}");
}

thread_local! {
    static TEMP_DIR: tempfile::TempDir = tempfile::tempdir().expect("cannot create a temporary directory");
}
