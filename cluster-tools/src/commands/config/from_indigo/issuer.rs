//! Determines the public URL of the INDIGO IAM instance.

use http::Uri;

use super::indigo_config::IndigoConfig;
use super::notes::MigrationNotes;
use crate::error::CliError;

/// The issuer, and the host names derived from the configured URLs.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Issuer {
    /// The issuer as INDIGO IAM publishes it: always with a trailing slash, whatever its configuration says.
    pub(super) url: String,
    /// The issuer's host, including its port if it has one.
    pub(super) host: String,
    /// The host of the base URL, if it differs from the issuer's.
    pub(super) base_url_host: Option<String>,
}

/// The scheme and host of a URL.
struct Origin {
    scheme: &'static str,
    host: String,
}

fn is_loopback(host: &str) -> bool {
    let name = host.split(':').next().unwrap_or_default();
    name == "localhost" || name.starts_with("127.")
}

/// Parses a URL. Errors identify it by `label` and never quote it, because it may contain a password.
fn parse_origin(text: &str, label: &str, notes: &mut MigrationNotes) -> Result<Origin, CliError> {
    let invalid = |reason: &str| CliError::Usage(format!("{label} {reason}"));
    let uri: Uri = text.parse().map_err(|_| invalid("is not a URL such as https://iam.example.org"))?;
    let authority =
        uri.authority().ok_or_else(|| invalid("has no host; expected a URL such as https://iam.example.org"))?;
    if authority.as_str().contains('@') {
        return Err(invalid("must not contain a user name or password"));
    }
    if !matches!(uri.path(), "" | "/") || uri.query().is_some() {
        return Err(invalid("has a path, and this conversion does not support issuers with a path"));
    }
    let host = authority.as_str().to_owned();
    let is_plain = uri.scheme_str() == Some("http");
    if is_plain && !is_loopback(&host) {
        notes.add_action(format!(
            "{label} uses http, which Woad does not serve: it was changed to https, so services that have the \
             old issuer in their configuration need the new one"
        ));
    }
    Ok(Origin { scheme: if is_plain && is_loopback(&host) { "http" } else { "https" }, host })
}

impl Issuer {
    /// # Errors
    /// When no file defines the issuer, or Woad cannot use its value.
    pub(super) fn from_config(config: &IndigoConfig, notes: &mut MigrationNotes) -> Result<Self, CliError> {
        let mut read = |name: &str| {
            config
                .get(name)
                .map(|(entry, value)| parse_origin(&value, &format!("{} ({})", entry.name, entry.location), notes))
                .transpose()
        };
        let issuer = read("IAM_ISSUER")?;
        let base = read("IAM_BASE_URL")?;
        // Behind a proxy, the host is often localhost.
        let other_host = issuer.as_ref().and_then(|issuer| {
            base.as_ref().map(|base| base.host.clone()).filter(|host| *host != issuer.host && !is_loopback(host))
        });
        let origin = match issuer.or(base) {
            Some(origin) => Some(origin),
            None => read("IAM_HOST")?,
        };
        let missing_error = || {
            CliError::Usage(config.unresolved_entries().next().map_or_else(
                || {
                    "these files define none of IAM_ISSUER, IAM_BASE_URL and IAM_HOST: add the file that does"
                        .to_owned()
                },
                |(entry, name)| {
                    format!(
                        "{} ({}) refers to {name}, which none of these files defines: add the file that does",
                        entry.name, entry.location
                    )
                },
            ))
        };
        let issuer = origin.ok_or_else(missing_error)?;
        Ok(Self { url: format!("{}://{}/", issuer.scheme, issuer.host), host: issuer.host, base_url_host: other_host })
    }

    /// Returns whether the issuer is a loopback URL without TLS.
    pub(super) fn is_plain_http(&self) -> bool {
        self.url.starts_with("http://")
    }

    /// Returns the host without the port.
    pub(super) fn host_name(&self) -> &str {
        self.host.rsplit_once(':').map_or(&self.host, |(name, _)| name)
    }

    /// Returns the public port.
    pub(super) fn port(&self) -> &str {
        self.host.rsplit_once(':').map_or("443", |(_, port)| port)
    }
}
