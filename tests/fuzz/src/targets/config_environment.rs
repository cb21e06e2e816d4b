//! Fuzzes configuration through environment variables.

use std::ffi::OsString;
use std::os::unix::ffi::OsStringExt;

use crate::Target;

pub(super) const TARGET: Target = Target {
    name: "config_environment",
    run: target,
    seeds: || {
        crate::text_seeds(&[
            "WOAD_NODE_DATA_DIR=/var/lib/woad",
            "WOAD_HTTPS_LISTEN=[\"0.0.0.0:8443\"]\nWOAD_HTTPS_PLAIN=true",
            "WOAD_CLUSTER_JOIN_TOKEN=secret-secret-secret\nWOAD_LOG_FORMAT=json",
            "WOAD_HTTPS_TRUSTED_PROXIES=10.0.0.0/8",
        ])
    },
    dictionary: &[
        "WOAD_",
        "WOAD_NODE_",
        "WOAD_HTTPS_LISTEN=",
        "\n",
        "=",
        "\"",
        "[",
        "true",
        "\n[node]\n",
        "{",
        "WOAD_CLUSTER_JOIN_TOKEN=",
        "'''",
        "10s",
    ],
    rounds: 1500,
};

/// Each line of the input is a variable. Checks that loading yields either a configuration, or an error that reveals no
/// secret.
pub fn target(data: &[u8]) {
    let variables = data.split(|byte| *byte == b'\n').take(16).filter_map(|line| {
        let separator_index = line.iter().position(|byte| *byte == b'=')?;
        Some((OsString::from_vec(line[..separator_index].to_vec()), OsString::from_vec(line[separator_index + 1..].to_vec())))
    });
    let variables: Vec<_> = variables.collect();
    let is_secret_only_in_token = variables.iter().all(|(name, value)| {
        name == "WOAD_CLUSTER_JOIN_TOKEN" || ![name, value].iter().any(|text| text.to_string_lossy().contains(SECRET))
    });
    if let Err(error) = woad::config::load(None, variables) {
        let message = error.to_string();
        assert!(!is_secret_only_in_token || !message.contains(SECRET), "the message contains the secret: {message}");
    }
}

const SECRET: &str = "secret-secret";
