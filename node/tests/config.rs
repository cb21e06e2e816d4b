//! Tests of loading and validating the node configuration.

#![expect(clippy::unwrap_used, reason = "a test may stop at the first surprise")]

use std::ffi::OsString;
use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};

use proptest::prelude::*;
use tempfile::TempDir;
use woad::config::{Config, Severity, load};

/// A directory with a certificate, its key and a valid configuration.
struct ConfigFixture {
    dir: TempDir,
}

impl ConfigFixture {
    fn new() -> Self {
        let dir = tempfile::tempdir().unwrap();
        let certified = rcgen::generate_simple_self_signed(vec!["localhost".to_owned()]).unwrap();
        let fixture = Self { dir };
        fixture.write("cert.pem", &certified.cert.pem(), 0o644);
        fixture.write("key.pem", &certified.signing_key.serialize_pem(), 0o600);
        fixture
    }

    fn path(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    fn write(&self, name: &str, text: &str, mode: u32) -> PathBuf {
        let path = self.path(name);
        fs::write(&path, text).unwrap();
        fs::set_permissions(&path, fs::Permissions::from_mode(mode)).unwrap();
        path
    }

    /// Writes the valid configuration with additional settings. `{}` in a value is replaced by the directory.
    fn write_config(&self, overrides: &[(&str, &str)]) -> PathBuf {
        let mut table: toml::Table = format!(
            "node.data_dir = '{0}/data'\n\
             https.listen = ['127.0.0.1:18443']\nhttps.certificate = '{0}/cert.pem'\nhttps.key = '{0}/key.pem'\n\
             peer.listen = '127.0.0.1:17443'\n",
            self.dir.path().display()
        )
        .parse()
        .unwrap();
        for (key, value) in overrides {
            let (section, key) = key.split_once('.').unwrap();
            let value = value.replace("{}", &self.dir.path().display().to_string());
            let section = table.entry(section).or_insert_with(|| toml::Value::Table(toml::Table::new()));
            let parsed = format!("v = {value}").parse::<toml::Table>().unwrap().remove("v").unwrap();
            section.as_table_mut().unwrap().insert(key.to_owned(), parsed);
        }
        self.write("woad.toml", &table.to_string(), 0o644)
    }
}

fn load_config(file: Option<&Path>, env: &[(&str, &str)]) -> Result<Config, String> {
    let env = env.iter().map(|(name, value)| (OsString::from(name), OsString::from(value)));
    load(file, env).map_err(|error| error.to_string())
}

fn errors(config: &Config) -> Vec<String> {
    let report = config.check();
    let errors = report.findings.iter().filter(|finding| finding.severity == Severity::Error);
    errors.map(ToString::to_string).collect()
}

#[test]
fn valid_file_has_no_errors() {
    let fixture = ConfigFixture::new();
    let config = load_config(Some(&fixture.write_config(&[])), &[]).unwrap();
    assert_eq!(errors(&config), Vec::<String>::new());
    assert_eq!(config.socket_path(), fixture.path("data/woad.sock"));
    assert_eq!(config.peer.advertised_address(), "127.0.0.1:17443");
}

/// Converts text to the bytes that an editor might save.
type TextEncoder<'a> = &'a dyn Fn(&str) -> Vec<u8>;

#[test]
fn files_load_the_same_in_every_supported_encoding() {
    let fixture = ConfigFixture::new();
    let file =
        fixture.write_config(&[("operations.token_file", "'{}/token'"), ("cluster.join_token_file", "'{}/token'")]);
    fixture.write("token", &"t".repeat(32), 0o600);
    let with_bom = |text: &str| format!("\u{feff}{}", text.replace('\n', "\r\n"));
    let utf16 = |text: &str| with_bom(text).encode_utf16().flat_map(u16::to_le_bytes).collect();
    let encoders: [TextEncoder<'_>; 2] = [&|text| with_bom(text).into_bytes(), &utf16];
    for way in encoders {
        for path in [&file, &fixture.path("cert.pem"), &fixture.path("key.pem"), &fixture.path("token")] {
            let before = fs::read_to_string(path).unwrap();
            fs::write(path, way(&before)).unwrap();
            let config = load_config(Some(&file), &[]).unwrap();
            assert_eq!(errors(&config), Vec::<String>::new(), "{}", path.display());
            assert_eq!(config.cluster.load_join_token().unwrap().unwrap().reveal(), "t".repeat(32));
            fs::write(path, before).unwrap();
        }
    }
    // A legacy Windows encoding: the error reports the line.
    fs::write(&file, b"[node]\ndata_dir = 'Z\xfcrich'\n").unwrap();
    let error = load_config(Some(&file), &[]).unwrap_err();
    assert_eq!(error, format!("{}: is not UTF-8 (line 2); save it as UTF-8", file.display()));
}

#[test]
fn environment_variable_is_parsed_in_full() {
    let config = load_config(
        None,
        &[
            ("WOAD_HTTPS_LISTEN", "127.0.0.1:1, [::1]:2"),
            ("WOAD_HTTPS_TRUSTED_PROXIES", "10.0.0.1 10.1.0.0/16"),
            ("WOAD_NODE_DATA_DIR", "/var/lib/woad\r\n"),
            ("WOAD_PEER_LISTEN", "127.0.0.1:7443\n"),
        ],
    )
    .unwrap();
    assert_eq!(config.https.listen, ["127.0.0.1:1".parse().unwrap(), "[::1]:2".parse().unwrap()]);
    assert_eq!(config.https.trusted_proxies.len(), 2);
    assert_eq!(config.node.data_dir, Path::new("/var/lib/woad"));
    // A second line is rejected, because it would be lost.
    assert!(load_config(None, &[("WOAD_LIMITS_CONNECTIONS", "512\nrequests = 64")]).is_err());
}

#[test]
fn unknown_keys_and_wrong_types_fail_startup_and_report_their_line() {
    let fixture = ConfigFixture::new();
    for (text, line, part) in [
        ("[nodes]\n", 1, "unknown field `nodes`"),
        ("[node]\ndata-dir = 'x'\n", 2, "unknown field `data-dir`"),
        ("\n\n[https]\nplain = 'yes'\n", 4, "invalid type"),
        (
            "[https]\nlisten = ['127.0.0.1:1', ':::8443']\n",
            2,
            "https.listen[1]: `:::8443` is not an address:port; for all addresses",
        ),
        ("[node]\ndebug_fsync_delay = '10'\n", 2, "not a duration"),
        ("[node]\ndebug_fsync_delay = 10\n", 2, "invalid type"),
        ("[log]\nformat = 'xml'\n", 2, "unknown variant"),
        ("[limits]\nconnections = -1\n", 2, "invalid value"),
        ("[node]\ndata_dir = 'a'\ndata_dir = 'b'\n", 3, "duplicate key"),
        ("[node\n", 1, ""),
    ] {
        let file = fixture.write("woad.toml", text, 0o644);
        let error = load_config(Some(&file), &[]).unwrap_err();
        assert!(error.starts_with(&format!("{}:{line}: ", file.display())) && error.contains(part), "{text}: {error}");
    }
}

#[test]
fn no_error_shows_a_secret() {
    let fixture = ConfigFixture::new();
    for text in [
        "[cluster]\njoin_token = 31415926\n",
        "[cluster]\njoin_token = ['31415926']\n",
        "[cluster]\njoin_token = '31415926\n",
    ] {
        let file = fixture.write("woad.toml", text, 0o600);
        let error = load_config(Some(&file), &[]).unwrap_err();
        assert!(!error.contains("31415926"), "{error}");
    }
    let config = load_config(None, &[("WOAD_CLUSTER_JOIN_TOKEN", "31415926")]).unwrap();
    assert!(!format!("{config:?}").contains("31415926"));
    assert!(!toml::to_string(&config).unwrap().contains("31415926"));
    assert_eq!(config.cluster.load_join_token().unwrap().unwrap().reveal(), "31415926");
}

#[test]
fn environment_overrides_the_file() {
    let fixture = ConfigFixture::new();
    let file = fixture.write_config(&[("log.level", "'debug'")]);
    let config = load_config(
        Some(&file),
        &[
            ("WOAD_LOG_LEVEL", "warn"),
            ("WOAD_PEER_ADVERTISE", "node1.example.org:7443"),
            ("WOAD_PEER_MEMBERS", "['2=10.0.0.2:7443', '3=node3.example.org:7443']"),
            ("WOAD_HTTPS_LISTEN", "127.0.0.2:18443"),
            ("WOAD_HTTPS_TRUSTED_PROXIES", "['10.0.0.1', '10.1.0.0/16']"),
            ("WOAD_HTTPS_PLAIN", "true"),
            ("WOAD_LIMITS_CONNECTIONS", "512"),
            ("WOAD_NODE_DEBUG_FSYNC_DELAY", "10ms"),
            ("WOAD_NODE_DATA_DIR", "2026"),
            ("WOAD_OPERATIONS_LISTEN", "\"127.0.0.1:9443\""),
            ("WOADCTL_SOMETHING", "else"),
            ("WOAD_REALM", "of the demo"),
        ],
    )
    .unwrap();
    assert_eq!(config.log.level, "warn");
    assert_eq!(config.peer.advertised_address(), "node1.example.org:7443");
    let members = config.peer.members();
    assert_eq!(
        members.into_iter().collect::<Vec<_>>(),
        [(2, "10.0.0.2:7443".into()), (3, "node3.example.org:7443".into())]
    );
    assert_eq!(config.https.listen, ["127.0.0.2:18443".parse().unwrap()]);
    assert_eq!(config.https.trusted_proxies.len(), 2);
    assert!(config.https.plain);
    assert_eq!(config.limits.connections, 512);
    assert_eq!(config.node.debug_fsync_delay.unwrap().to_string(), "10ms");
    assert_eq!(config.node.data_dir, Path::new("2026"));
    assert_eq!(config.operations.listen, Some("127.0.0.1:9443".parse().unwrap()));
}

#[test]
fn unknown_environment_variable_fails_startup() {
    for name in ["WOAD_PEER_ADVERTISED", "WOAD_", "WOAD_PEER", "WOAD_peer_listen", "WOAD_NODE_DATADIR"] {
        let error = load_config(None, &[(name, "x")]).unwrap_err();
        assert!(error.starts_with(name), "{error}");
    }
    for (name, value) in [("WOAD_PEER_LISTEN", "x"), ("WOAD_LIMITS_CONNECTIONS", "many"), ("WOAD_HTTPS_PLAIN", "1")] {
        let error = load_config(None, &[(name, value)]).unwrap_err();
        assert!(error.starts_with(&format!("{name}: ")), "{error}");
    }
}

#[test]
fn unusable_configuration_is_detected_before_startup() {
    let fixture = ConfigFixture::new();
    fixture.write("wide.pem", &fs::read_to_string(fixture.path("key.pem")).unwrap(), 0o644);
    fixture.write("group.pem", &fs::read_to_string(fixture.path("key.pem")).unwrap(), 0o640);
    let other = rcgen::generate_simple_self_signed(vec!["other".to_owned()]).unwrap();
    fixture.write("other.pem", &other.signing_key.serialize_pem(), 0o600);
    fixture.write("text", "hello", 0o600);
    fixture.write("short", "short", 0o600);
    fixture.write("token", &format!("{}\n", "t".repeat(32)), 0o600);
    fixture.write("two", &format!("{0}\n{0}\n", "t".repeat(32)), 0o600);

    let invalid_cases: &[(&[(&str, &str)], &str)] = &[
        (&[("https.listen", "[]")], "https.listen: must list at least one address"),
        (&[("https.listen", "['127.0.0.1:0']")], "https.listen: 127.0.0.1:0 has no port"),
        (&[("https.listen", "['127.0.0.1:1', '127.0.0.1:1']")], "is already used by https.listen"),
        (&[("peer.listen", "'127.0.0.1:18443'")], "peer.listen: 127.0.0.1:18443 is already used by https.listen"),
        (&[("https.certificate", "'{}/none'")], "https.certificate: "),
        (&[("https.certificate", "'{}'")], "is not a regular file"),
        (&[("https.certificate", "'/dev/zero'")], "is not a regular file"),
        (&[("https.certificate", "'{}/text'")], "https.certificate: contains no PEM certificate"),
        (&[("https.key", "'{}/cert.pem'")], "https.key: "),
        (&[("https.key", "'{}/text'")], "https.key: contains no PEM private key"),
        (&[("https.key", "'{}/other.pem'")], "https.key: does not match the certificate"),
        (&[("https.key", "'{}/wide.pem'")], "mode 0644 is wider than 0640"),
        (&[("https.plain", "true")], "https.plain: is set together with a certificate"),
        (&[("peer.listen", "'127.0.0.1:0'")], "peer.listen: 127.0.0.1:0 has no port"),
        (&[("peer.listen", "'0.0.0.0:7443'")], "peer.advertise: is not set"),
        (
            &[("peer.advertise", "'0.0.0.0:7443'")],
            "peer.advertise: `0.0.0.0:7443` is a wildcard address, which other nodes cannot connect to",
        ),
        (&[("peer.advertise", "'node1'")], "peer.advertise: `node1` is not host:port"),
        (&[("peer.members", "['node2:7443']")], "peer.members: `node2:7443` is not ID=host:port"),
        (&[("peer.members", "['2=node2']")], "peer.members: `2=node2` is not host:port"),
        (&[("peer.members", "['two=node2:7443']")], "peer.members: `two=node2:7443` does not start with a node ID"),
        (&[("operations.listen", "'0.0.0.0:9443'")], "operations.listen: 0.0.0.0:9443 is not on loopback"),
        (&[("operations.token_file", "'{}/short'")], "shorter than 32"),
        (&[("operations.token_file", "'{}/two'")], "must contain a single line"),
        (&[("operations.token_file", "'{}/wide.pem'")], "wider than 0640"),
        (&[("operations.socket", "'/'")], "operations.socket: / is not the path of a file"),
        (&[("cluster.join_token", "''")], "cluster.join_token: is empty"),
        (&[("cluster.join_token", "'a'"), ("cluster.join_token_file", "'{}/token'")], "choose one"),
        (&[("cluster.key_file", "'{}/no/such'")], "cluster.key_file: "),
        (&[("node.data_dir", "'{}/no/such'")], "node.data_dir: "),
        (&[("node.data_dir", "'{}/text'")], "is not a directory"),
        (&[("node.debug_fsync_delay", "'2s'")], "node.debug_fsync_delay: 2s is more than 1s"),
        (&[("log.level", "'inof'")], "log.level: `inof` is not a log level: use error, warn, info, debug or trace"),
        (&[("log.level", "''")], "log.level: no level is given"),
        (&[("log.level", "'info,=,'")], "log.level: "),
        (&[("log.level", "'\u{3400}='")], "is not a log level"),
        (&[("limits.connections", "1")], "limits.connections: 1 is not between"),
        (&[("certificates.authorities", "'{}/none'")], "certificates.authorities: "),
        (
            &[("certificates.listen", "['127.0.0.1:18443']")],
            "certificates.listen: 127.0.0.1:18443 is already used by https.listen",
        ),
        (&[("certificates.listen", "['127.0.0.1:0']")], "certificates.listen: 127.0.0.1:0 has no port"),
        (&[("certificates.public_port", "0")], "certificates.public_port: 0 is not a valid port"),
        (&[("certificates.forwarded", "true")], "certificates.forwarded: has no trusted proxies"),
        (&[("https.proxy_protocol", "true")], "https.proxy_protocol: has no trusted proxies"),
    ];
    for (lines, expected) in invalid_cases {
        let config = load_config(Some(&fixture.write_config(lines)), &[]).unwrap();
        let config_errors = errors(&config);
        assert!(config_errors.iter().any(|error| error.contains(expected)), "{lines:?}: {config_errors:?}");
    }
    for lines in [
        &[("https.key", "'{}/group.pem'")][..],
        &[("operations.token_file", "'{}/token'"), ("operations.listen", "'[::1]:9443'")],
        &[("cluster.join_token_file", "'{}/token'")],
        &[("cluster.key_file", "'{}/new.key'")],
        &[("certificates.listen", "['127.0.0.1:18444']"), ("certificates.authorities", "'{}'")],
        &[
            ("certificates.forwarded", "true"),
            ("certificates.authorities", "'{}'"),
            ("https.trusted_proxies", "['::1']"),
        ],
    ] {
        let config = load_config(Some(&fixture.write_config(lines)), &[]).unwrap();
        assert_eq!(errors(&config), Vec::<String>::new(), "{lines:?}");
    }
}

#[test]
fn plain_http_requires_loopback_or_trusted_proxies() {
    let plain_http_errors = |listen: &str, proxies: &str| {
        let env = [
            ("WOAD_HTTPS_PLAIN", "true"),
            ("WOAD_HTTPS_LISTEN", listen),
            ("WOAD_HTTPS_TRUSTED_PROXIES", proxies),
            ("WOAD_PEER_LISTEN", "127.0.0.1:7443"),
            ("WOAD_NODE_DATA_DIR", "data"),
        ];
        errors(&load_config(None, &env).unwrap())
    };
    assert_eq!(plain_http_errors("127.0.0.1:8080", "[]"), Vec::<String>::new());
    assert_eq!(plain_http_errors("0.0.0.0:8080", "10.0.0.0/24"), Vec::<String>::new());
    assert_eq!(plain_http_errors("0.0.0.0:8080", "[]").len(), 1);
}

#[test]
fn fifo_instead_of_a_file_is_rejected_without_blocking() {
    let fixture = ConfigFixture::new();
    let pipe = fixture.path("pipe");
    assert!(std::process::Command::new("mkfifo").arg(&pipe).status().unwrap().success());
    let config = load_config(Some(&fixture.write_config(&[("https.certificate", "'{}/pipe'")])), &[]).unwrap();
    let (result_sender, result_receiver) = std::sync::mpsc::channel();
    std::thread::spawn(move || result_sender.send(errors(&config)));
    let config_errors = result_receiver.recv_timeout(std::time::Duration::from_secs(10)).unwrap();
    assert!(config_errors.iter().any(|error| error.contains("is not a regular file")), "{config_errors:?}");
}

/// Generates text that resembles a configuration: known and unknown sections and keys, and values of every type.
fn config_text() -> impl Strategy<Value = String> {
    let name = "(node|https|peer|operations|cluster|log|limits|listen|certificate|key|plain|trusted_proxies|advertise\
                |socket|token_file|join_token|level|format|connections|data_dir|debug_fsync_delay|[a-z_.\"]{0,8})";
    let value = "(true|-?[0-9]{1,20}|[0-9]e[0-9]{1,4}|nan|'[^'\n]{0,20}'|\"[a-z0-9.:/\\[\\]]{0,20}\"|\\['[0-9.:/]{0,20}'\\]|\
                 \\{ ?\\}|\\[|1979-05-27|[^\n]{0,10})";
    let line = prop_oneof![
        name.prop_map(|name| format!("[{name}]")),
        (name, name, value).prop_map(|(section, key, value)| format!("{section}.{key} = {value}")),
        (name, value).prop_map(|(key, value)| format!("{key} = {value}")),
    ];
    prop_oneof![proptest::collection::vec(line, 0..6).prop_map(|lines| lines.join("\n")), any::<String>()]
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 400, failure_persistence: None, ..ProptestConfig::default() })]

    /// For any file content, the configuration either loads or fails with a one-line error.
    #[test]
    fn any_file_loads_or_is_rejected_with_a_one_line_error(text in config_text()) {
        let dir = tempfile::tempdir().unwrap();
        let file = dir.path().join("woad.toml");
        fs::write(&file, &text).unwrap();
        match load_config(Some(&file), &[]) {
            Ok(config) => drop(config.check()),
            Err(error) => prop_assert!(!error.contains('\n') && !error.is_empty(), "{}", error),
        }
    }

    #[test]
    fn arbitrary_bytes_load_or_are_rejected(bytes: Vec<u8>) {
        let dir = tempfile::tempdir().unwrap();
        let file = dir.path().join("woad.toml");
        fs::write(&file, &bytes).unwrap();
        let _ = load_config(Some(&file), &[]);
    }

    #[test]
    fn any_variable_value_is_accepted_or_rejected(
        name in "WOAD_(NODE_DATA_DIR|HTTPS_(LISTEN|PLAIN|TRUSTED_PROXIES)|PEER_(LISTEN|ADVERTISE)|LIMITS_CONNECTIONS|LOG_LEVEL|NODE_DEBUG_FSYNC_DELAY|[A-Z_]{0,9})",
        value in "[^\\x00]{0,40}",
    ) {
        match load_config(None, &[(&name, &value)]) {
            Ok(config) => drop(config.check()),
            Err(error) => prop_assert!(error.contains(&name), "{}", error),
        }
    }
}

#[test]
fn demo_shell_variables_do_not_prevent_startup() {
    let variables = woad_admin::ShellVariable::ALL.iter().map(|variable| (variable.name().into(), "x".into()));
    assert!(load(None, variables).is_ok());
}
