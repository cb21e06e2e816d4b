//! The `[mail]` section: the SMTP server for outgoing email.

use std::path::PathBuf;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use woad_outgoing::{SmtpClient, SmtpSettings, SmtpTlsMode};
use zeroize::Zeroizing;

use super::{ConfigReport, read_bounded};

/// The SMTP server through which Woad sends email.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(rename = "Mail")]
pub struct EmailConfig {
    /// The server's host name, such as `smtp.example.org`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub host: Option<String>,
    /// The server's port. Default: 465 for `tls`, 587 for `starttls`, 25 for `none`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub port: Option<u16>,
    /// How the connection is secured: `tls` (implicit TLS), `starttls` (required; nothing is sent without it), or
    /// `none`, for a server on this machine. The server's certificate is verified against this machine's CAs and those
    /// in `outgoing.authorities`.
    pub security: SmtpSecurity,
    /// The sender of emails: `iam@example.org` or `Example <iam@example.org>`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// The user name, if the server requires authentication.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user: Option<String>,
    /// File that contains this user's password. Its mode must be 0640 or stricter.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub password_file: Option<PathBuf>,
}

/// How the connection to the SMTP server is secured.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[schemars(rename = "MailSecurity")]
pub enum SmtpSecurity {
    /// Implicit TLS.
    #[default]
    Tls,
    /// TLS after `STARTTLS`.
    Starttls,
    /// No encryption.
    None,
}

impl EmailConfig {
    pub(super) fn check(&self, report: &mut ConfigReport) {
        let Some(host) = &self.host else {
            if *self != Self::default() {
                report.error("mail.host", "is missing: the host name of the SMTP server");
            }
            return;
        };
        if self.from.is_none() {
            report.error("mail.from", "is missing: the sender of emails, such as iam@example.org");
        }
        if self.user.is_some() != self.password_file.is_some() {
            report.error("mail.user", "and mail.password_file must be set together");
        }
        if self.security == SmtpSecurity::None && self.user.is_some() {
            report.error("mail.security", "is none: the password would be sent unencrypted; choose tls or starttls");
        }
        if let Some(path) = &self.password_file
            && let Some(bytes) = report.read_secret_file("mail.password_file", path)
            && bytes.trim_ascii().is_empty()
        {
            report.error("mail.password_file", format!("{} is empty", path.display()));
        }
        if !report.has_errors() {
            match self.build_server(None) {
                Ok(_) => report.info("mail.host", format!("{host}:{}", self.port())),
                Err((key, reason)) => report.error(key, reason),
            }
        }
    }

    fn port(&self) -> u16 {
        self.port.unwrap_or(match self.security {
            SmtpSecurity::Tls => 465,
            SmtpSecurity::Starttls => 587,
            SmtpSecurity::None => 25,
        })
    }

    /// Builds the SMTP client without connecting. Returns `None` if no server is configured.
    ///
    /// # Errors
    /// When a setting is invalid. The error holds its key and the reason.
    pub fn build_server(&self, ca_file: Option<PathBuf>) -> Result<Option<SmtpClient>, (&'static str, String)> {
        let (Some(host), Some(from)) = (&self.host, &self.from) else { return Ok(None) };
        let login = match (&self.user, &self.password_file) {
            (Some(user), Some(path)) => {
                let file_error = |reason: String| ("mail.password_file", format!("{}: {reason}", path.display()));
                let bytes = read_bounded(path).map_err(|error| file_error(error.to_string()))?;
                let text = std::str::from_utf8(&bytes).map_err(|_| file_error("is not valid UTF-8".to_owned()))?;
                Some((user.clone(), Zeroizing::new(text.trim().to_owned())))
            }
            _ => None,
        };
        let settings = SmtpSettings {
            host: host.clone(),
            port: self.port(),
            security: match self.security {
                SmtpSecurity::Tls => SmtpTlsMode::Tls,
                SmtpSecurity::Starttls => SmtpTlsMode::StartTls,
                SmtpSecurity::None => SmtpTlsMode::None,
            },
            credentials: login,
            from: from.clone(),
            ca_file,
        };
        SmtpClient::new(settings).map(Some).map_err(|wrong| ("mail.from", wrong.to_string()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check_findings(text: &str) -> Vec<String> {
        let config: EmailConfig = toml::from_str(text).unwrap();
        let mut report = ConfigReport::default();
        config.check(&mut report);
        report.findings.iter().map(ToString::to_string).collect()
    }

    #[test]
    fn smtp_settings_must_be_complete_or_absent() {
        assert!(check_findings("").is_empty());
        assert_eq!(check_findings("host = 'mx'\nfrom = 'Woad <iam@example.org>'"), ["ok      mail.host: mx:465"]);
        for (text, key) in [
            ("from = 'iam@example.org'", "mail.host"),
            ("host = 'mx'", "mail.from"),
            ("host = 'mx'\nfrom = 'Woad'", "mail.from"),
            ("host = 'mx'\nfrom = 'iam@example.org'\nuser = 'iam'", "mail.user"),
        ] {
            let findings = check_findings(text);
            assert!(findings.len() == 1 && findings[0].starts_with(&format!("error   {key}: ")), "{findings:?}");
        }
    }
}
