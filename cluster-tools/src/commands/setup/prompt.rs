//! Collects the values for setting up a host, from the command line or from prompts.

use std::io::{self, BufRead as _, IsTerminal as _, Write as _};
use std::path::PathBuf;
use std::process::Command;

use zeroize::Zeroizing;

use super::SetupArgs;
use super::files::is_configured;
use crate::error::CliError;
use crate::password;

/// The default port for traffic between nodes.
const PEER_PORT: u16 = 7443;
/// Leading labels of host names that do not identify an organisation.
const GENERIC_LABELS: [&str; 8] = ["iam", "id", "login", "auth", "sso", "idp", "accounts", "www"];

/// The values that setup needs.
pub(super) struct SetupValues {
    /// The public host name. Empty for a joining node, because the cluster already knows it.
    pub(super) host_name: String,
    pub(super) realm_id: String,
    /// The paths of the certificate and key. `None` if a configuration already exists.
    pub(super) certificate: Option<(PathBuf, PathBuf)>,
    pub(super) peer_address: String,
    pub(super) join_token: Option<Zeroizing<String>>,
}

/// Prompts for missing values. Without a terminal, it collects the missing options so that one error can list them all.
struct Prompter {
    has_terminal: bool,
    missing: Vec<&'static str>,
}

impl Prompter {
    fn ask(&mut self, option_value: Option<String>, option: &'static str, question: &str) -> Result<String, CliError> {
        if let Some(option_value) = option_value {
            return Ok(option_value);
        }
        if !self.has_terminal {
            self.missing.push(option);
            return Ok(String::new());
        }
        loop {
            let mut err = io::stderr().lock();
            write!(err, "{question}: ").and_then(|()| err.flush()).map_err(CliError::Io)?;
            let mut line = String::new();
            if io::stdin().lock().read_line(&mut line).map_err(CliError::Io)? == 0 {
                return Err(CliError::NotConfirmed);
            }
            if !line.trim().is_empty() {
                return Ok(line.trim().to_owned());
            }
        }
    }
}

impl SetupValues {
    pub(super) fn collect(args: &SetupArgs) -> Result<Self, CliError> {
        let mut prompter = Prompter { has_terminal: io::stdin().is_terminal(), missing: Vec::new() };
        let join_token = match &args.join_token_file {
            Some(file) => Some(password::from_file(file)?),
            None if args.first => None,
            None => {
                let question = "Is this the first node of a new cluster? Enter y, or n to join an existing one";
                let first = prompter.ask(None, "--first or --join-token-file FILE", question)?;
                let is_joining = prompter.has_terminal && !first.to_lowercase().starts_with('y');
                if is_joining {
                    Some(password::prompt_secret("Join token (from woadctl token create join on a cluster member)")?)
                } else {
                    None
                }
            }
        };
        let name = if join_token.is_some() {
            String::new()
        } else {
            let question = "Public host name of the service, such as iam.example.org";
            prompter.ask(args.name.clone(), "--name NAME", question)?
        };
        let name = name.trim_start_matches("https://").trim_end_matches('/').to_ascii_lowercase();
        let certificate = if is_configured(&args.config) {
            None
        } else {
            let mut ask_path = |option_value: &Option<PathBuf>, option, question| {
                prompter
                    .ask(option_value.as_ref().map(|path| path.display().to_string()), option, question)
                    .map(PathBuf::from)
            };
            let certificate =
                ask_path(&args.certificate, "--certificate FILE", "PEM file with the server certificate")?;
            Some((certificate, ask_path(&args.key, "--key FILE", "PEM file with its private key")?))
        };
        if !prompter.missing.is_empty() {
            let missing = prompter.missing.join(", ");
            return Err(CliError::Usage(format!("cannot prompt without a terminal; pass {missing}")));
        }
        let peer = args.peer.clone().unwrap_or_else(|| format!("{}:{PEER_PORT}", local_host_name()));
        let realm_id = args.realm_id.clone().unwrap_or_else(|| derive_realm_id(&name));
        Ok(Self { host_name: name, realm_id, certificate, peer_address: peer, join_token })
    }
}

/// Returns this host's fully qualified name, or its short name if that is unknown.
fn local_host_name() -> String {
    let full = Command::new("hostname").arg("-f").output().ok().filter(|output| output.status.success());
    let full = full.and_then(|output| String::from_utf8(output.stdout).ok()).map(|name| name.trim().to_owned());
    let read_short_name = || std::fs::read_to_string("/proc/sys/kernel/hostname").unwrap_or_default().trim().to_owned();
    full.filter(|name| !name.is_empty() && name != "localhost").unwrap_or_else(read_short_name)
}

/// Derives a realm ID from the first label of a host name that is not generic.
fn derive_realm_id(name: &str) -> String {
    let host = name.split(':').next().unwrap_or_default();
    let mut parts = host.split('.').filter(|part| !GENERIC_LABELS.contains(part));
    parts.next().filter(|part| !part.is_empty()).unwrap_or("main").to_owned()
}

#[cfg(test)]
mod tests {
    use super::derive_realm_id;

    #[test]
    fn realm_id_is_derived_from_the_organisation() {
        for (name, id) in
            [("iam.example.org", "example"), ("cms-auth.cern.ch", "cms-auth"), ("login:8443", "main"), ("", "main")]
        {
            assert_eq!(derive_realm_id(name), id, "{name}");
        }
    }
}
