//! Generates a node's configuration file, which holds the settings that differ between machines.

use toml::Value;

use super::indigo_config::IndigoConfig;
use super::issuer::Issuer;
use super::realm_script::voms_credential_paths;

/// The directory in which the node looks for CA certificates by default.
const DEFAULT_CA_DIR: &str = "/etc/grid-security/certificates";

/// The SMTP port with implicit TLS.
const IMPLICIT_TLS_PORT: u16 = 465;

const CERTIFICATE_TOML: &str = "\
# The TLS certificate and key of the proxy in front of INDIGO IAM, copied to this machine.
certificate = \"/etc/woad/tls/server.pem\"
key = \"/etc/woad/tls/server.key\"
";

/// Quotes a text as a TOML string.
fn toml_string(text: &str) -> String {
    Value::String(text.to_owned()).to_string()
}

/// Renders the `[mail]` section. INDIGO IAM fell back to SMTP without TLS; in Woad that must be chosen explicitly.
fn render_smtp_section(config: &IndigoConfig, issuer: &Issuer) -> String {
    let config_value = |name: &str| config.get(name).map(|(_, value)| value);
    let Some(host) = config_value("IAM_MAIL_HOST") else { return String::new() };
    let from = config_value("IAM_NOTIFICATION_FROM").unwrap_or_else(|| format!("iam@{}", issuer.host_name()));
    let mut text = format!("\n[mail]\nhost = {}\nfrom = {}\n", toml_string(&host), toml_string(&from));
    let port = config_value("IAM_MAIL_PORT").and_then(|port| port.parse::<u16>().ok()).unwrap_or(25);
    if port != IMPLICIT_TLS_PORT {
        let security_line =
            "# For a server on this machine that does not support TLS, use \"none\".\nsecurity = \"starttls\"\n";
        text.extend(["port = ", &port.to_string(), "\n", security_line]);
    }
    if let Some(user) = config_value("IAM_MAIL_USERNAME") {
        let password_line =
            "# Write the user's password into this file.\npassword_file = \"/etc/woad/mail.password\"\n";
        text.extend(["user = ", &toml_string(&user), "\n", password_line]);
    }
    text
}

/// Renders `woad.toml`.
pub(super) fn render(config: &IndigoConfig, issuer: &Issuer) -> String {
    let config_value = |name: &str| config.get(name).map(|(_, value)| value);
    let advertise = toml_string(&format!("{}:7443", issuer.host_name()));
    let (address, tls_lines) =
        if issuer.is_plain_http() { ("127.0.0.1", "plain = true\n") } else { ("0.0.0.0", CERTIFICATE_TOML) };
    let mut text = format!(
        "# A Woad node that replaces INDIGO IAM. All keys: `woad config-reference`.\n\n[https]\nlisten = \
         [\"{address}:{}\"]\n{tls_lines}\n[peer]\nlisten = \"0.0.0.0:7443\"\n# This machine's own name, as the \
         other nodes reach it: the only line that differs from node to node.\nadvertise = {advertise}\n",
        issuer.port()
    );
    let ca_dir = config_value("IAM_X509_TRUST_ANCHORS_DIR").or_else(|| config_value("VOMS_AA_TLS_TRUST_ANCHORS_DIR"));
    if let Some(dir) = ca_dir.filter(|dir| dir.trim_end_matches('/') != DEFAULT_CA_DIR) {
        text.extend(["\n[certificates]\nauthorities = ", &toml_string(&dir), "\n"]);
    }
    let (certificate, key) = voms_credential_paths(config).map(|[certificate, key]| (certificate, key)).unzip();
    let voms = [
        ("address", config_value("VOMS_AA_BINDING_ADDRESS").filter(|address| address != "0.0.0.0")),
        ("certificate", certificate),
        ("key", key),
    ];
    let lines: String =
        voms.into_iter().filter_map(|(key, value)| Some(format!("{key} = {}\n", toml_string(&value?)))).collect();
    if !lines.is_empty() {
        text.extend(["\n[voms]\n", &lines]);
    }
    text + &render_smtp_section(config, issuer)
}
