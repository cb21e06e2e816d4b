//! Generates a node's configuration file, which holds the settings that differ between machines.

use toml::Value;

use super::given::AllGiven;
use super::issuer::Issuer;
use super::realm::voms_files;

/// The directory in which the node looks for CA certificates by default.
const AUTHORITIES: &str = "/etc/grid-security/certificates";

/// The SMTP port with implicit TLS.
const TLS_PORT: u16 = 465;

const CERTIFICATE: &str = "\
# Where this machine has what the proxy in front of INDIGO IAM shows.
certificate = \"/etc/woad/tls/server.pem\"
key = \"/etc/woad/tls/server.key\"
";

/// Quotes a text as a TOML string.
fn quoted(text: &str) -> String {
    Value::String(text.to_owned()).to_string()
}

/// Renders the `[mail]` section. INDIGO IAM fell back to SMTP without TLS; in Woad that must be chosen explicitly.
fn mail(given: &AllGiven, issuer: &Issuer) -> String {
    let value = |name: &str| given.get(name).map(|(_, value)| value);
    let Some(host) = value("IAM_MAIL_HOST") else { return String::new() };
    let from = value("IAM_NOTIFICATION_FROM").unwrap_or_else(|| format!("iam@{}", issuer.name()));
    let mut text = format!("\n[mail]\nhost = {}\nfrom = {}\n", quoted(&host), quoted(&from));
    let port = value("IAM_MAIL_PORT").and_then(|port| port.parse::<u16>().ok()).unwrap_or(25);
    if port != TLS_PORT {
        let none = "# For a server on this machine that does not support TLS, use \"none\".\nsecurity = \"starttls\"\n";
        text.extend(["port = ", &port.to_string(), "\n", none]);
    }
    if let Some(user) = value("IAM_MAIL_USERNAME") {
        let file = "# Write the user's password into this file.\npassword_file = \"/etc/woad/mail.password\"\n";
        text.extend(["user = ", &quoted(&user), "\n", file]);
    }
    text
}

/// Renders `woad.toml`.
pub(super) fn configuration(given: &AllGiven, issuer: &Issuer) -> String {
    let value = |name: &str| given.get(name).map(|(_, value)| value);
    let advertise = quoted(&format!("{}:7443", issuer.name()));
    let (address, served) = if issuer.is_plain() { ("127.0.0.1", "plain = true\n") } else { ("0.0.0.0", CERTIFICATE) };
    let mut text = format!(
        "# A Woad node that replaces INDIGO IAM. All keys: `woad config-reference`.\n\n[https]\nlisten = \
         [\"{address}:{}\"]\n{served}\n[peer]\nlisten = \"0.0.0.0:7443\"\n# This machine's own name, as the \
         other nodes reach it: the only line that differs from node to node.\nadvertise = {advertise}\n",
        issuer.port()
    );
    let authorities = value("IAM_X509_TRUST_ANCHORS_DIR").or_else(|| value("VOMS_AA_TLS_TRUST_ANCHORS_DIR"));
    if let Some(folder) = authorities.filter(|folder| folder.trim_end_matches('/') != AUTHORITIES) {
        text.extend(["\n[certificates]\nauthorities = ", &quoted(&folder), "\n"]);
    }
    let (certificate, key) = voms_files(given).map(|[certificate, key]| (certificate, key)).unzip();
    let voms = [
        ("address", value("VOMS_AA_BINDING_ADDRESS").filter(|address| address != "0.0.0.0")),
        ("certificate", certificate),
        ("key", key),
    ];
    let lines: String =
        voms.into_iter().filter_map(|(key, value)| Some(format!("{key} = {}\n", quoted(&value?)))).collect();
    if !lines.is_empty() {
        text.extend(["\n[voms]\n", &lines]);
    }
    text + &mail(given, issuer)
}
