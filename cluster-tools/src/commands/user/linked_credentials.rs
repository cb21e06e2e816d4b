//! `woadctl user certificate|ssh-key|linked-account add|list|remove REALM USER`: links and unlinks credentials.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use woad_admin_api::Endpoint;
use woad_admin_api::user::{
    ADD_CERTIFICATE, ADD_SSH_KEY, Certificate, LinkedAccount, ProviderProtocol, REMOVE_CERTIFICATE, REMOVE_SSH_KEY,
    RemoveSshKeyRequest, SshKey,
};

use super::UserArgs;
use crate::admin::ApiCall;
use crate::error::CliError;
use crate::input;

#[derive(Subcommand)]
pub(crate) enum CertificateCommand {
    /// Add a certificate, or update the label and primary flag of one that the user already has.
    Add(AddCertificateArgs),
    /// List a user's certificates.
    List(UserArgs),
    /// Remove a certificate.
    Remove(CertificateArgs),
    /// Change the issuer name of all certificates from a certificate authority (CA) that has been renamed.
    MoveIssuer(super::move_issuer::MoveIssuerArgs),
}

/// A certificate, given as a file or by its subject and issuer.
#[derive(Args)]
pub(crate) struct CertificateArgs {
    #[command(flatten)]
    user: UserArgs,
    /// Certificate file in PEM format; - for standard input.
    #[arg(long, alias = "pem-file", value_name = "FILE", required_unless_present = "subject")]
    file: Option<PathBuf>,
    /// Subject DN, as CN=Mira,O=Lab,C=IT or /C=IT/O=Lab/CN=Mira.
    #[arg(long, value_name = "DN", requires = "issuer", conflicts_with = "file")]
    subject: Option<String>,
    /// Issuer DN, in either form.
    #[arg(long, value_name = "DN", requires = "subject", conflicts_with = "file")]
    issuer: Option<String>,
}

#[derive(Args)]
pub(crate) struct AddCertificateArgs {
    #[command(flatten)]
    certificate: CertificateArgs,
    #[command(flatten)]
    label_and_primary: LabelAndPrimaryArgs,
}

/// Options for a certificate or key that is being added.
#[derive(Args)]
pub(crate) struct LabelAndPrimaryArgs {
    /// A descriptive label.
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    label: String,
    /// Make this the user's primary certificate or key. The first one added is always primary.
    #[arg(long)]
    primary: bool,
}

impl CertificateArgs {
    fn build_body(&self) -> Result<Certificate, CliError> {
        let pem = self.file.as_deref().map(input::read_text).transpose()?;
        let text_or_empty = |value: &Option<String>| value.clone().unwrap_or_default();
        Ok(Certificate {
            subject: text_or_empty(&self.subject),
            issuer: text_or_empty(&self.issuer),
            pem: pem.map_or_else(String::new, |pem| pem.to_string()),
            ..Certificate::default()
        })
    }
}

impl AddCertificateArgs {
    pub(super) fn into_request(self) -> Result<ApiCall, CliError> {
        let Self { certificate, label_and_primary: LabelAndPrimaryArgs { label, primary } } = self;
        let body = Certificate { label, primary, ..certificate.build_body()? };
        Ok(certificate.user.request_with_body(&ADD_CERTIFICATE, &[], &body))
    }
}

impl CertificateArgs {
    pub(super) fn into_remove_request(self) -> Result<ApiCall, CliError> {
        Ok(self.user.request_with_body(&REMOVE_CERTIFICATE, &[], &self.build_body()?))
    }
}

#[derive(Subcommand)]
pub(crate) enum SshKeyCommand {
    /// Add a public key, or update the label and primary flag of one that the user already has.
    Add(AddSshKeyArgs),
    /// List a user's public keys.
    List(UserArgs),
    /// Remove a public key.
    Remove(RemoveSshKeyArgs),
}

#[derive(Args)]
pub(crate) struct AddSshKeyArgs {
    #[command(flatten)]
    user: UserArgs,
    /// File with the public key, such as `id_ed25519.pub`; - for standard input.
    #[arg(long, value_name = "FILE")]
    file: PathBuf,
    #[command(flatten)]
    label_and_primary: LabelAndPrimaryArgs,
}

#[derive(Args)]
pub(crate) struct RemoveSshKeyArgs {
    #[command(flatten)]
    user: UserArgs,
    /// Key fingerprint, as printed by user ssh-key list or `ssh-keygen -l`.
    fingerprint: String,
}

impl AddSshKeyArgs {
    pub(super) fn into_request(self) -> Result<ApiCall, CliError> {
        let Self { user, file, label_and_primary: LabelAndPrimaryArgs { label, primary } } = self;
        let value = input::read_text(&file)?.trim().to_owned();
        Ok(user.request_with_body(&ADD_SSH_KEY, &[], &SshKey { value, label, primary }))
    }
}

impl RemoveSshKeyArgs {
    pub(super) fn into_request(self) -> ApiCall {
        self.user.request_with_body(&REMOVE_SSH_KEY, &[], &RemoveSshKeyRequest { fingerprint: self.fingerprint })
    }
}

#[derive(Subcommand)]
pub(crate) enum LinkedAccountCommand {
    /// Link a user's account at another identity provider.
    Add(LinkedAccountArgs),
    /// List a user's linked accounts.
    List(UserArgs),
    /// Unlink an account.
    Remove(LinkedAccountArgs),
}

#[derive(Args)]
pub(crate) struct LinkedAccountArgs {
    #[command(flatten)]
    user: UserArgs,
    /// Protocol of the identity provider.
    #[arg(long, value_enum)]
    kind: ProviderProtocol,
    /// Issuer or entity ID of the identity provider.
    #[arg(long, value_name = "URI")]
    issuer: String,
    /// The user's subject identifier at the identity provider.
    #[arg(long, value_name = "TEXT")]
    subject: String,
}

impl LinkedAccountArgs {
    pub(super) fn into_request(self, endpoint: &Endpoint<LinkedAccount>) -> ApiCall {
        let Self { user, kind, issuer, subject } = self;
        user.request_with_body(endpoint, &[], &LinkedAccount { kind, issuer, subject })
    }
}
