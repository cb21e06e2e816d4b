//! `woadctl user certificate|ssh-key|link-identity add|remove REALM USER`

use std::path::PathBuf;

use clap::{Args, Subcommand};
use woad_admin_api::user::{
    ADD_CERTIFICATE, ADD_SSH_KEY, Certificate, KnownSshKey, LINK_ACCOUNT, LinkedAccount, Provider, REMOVE_CERTIFICATE,
    REMOVE_SSH_KEY, SshKey, UNLINK_ACCOUNT,
};

use super::UserArgs;
use crate::admin::Call;
use crate::failure::Failure;
use crate::input;

#[derive(Subcommand)]
pub(crate) enum CertificateCommand {
    /// Add a certificate, or change label and rank of one that they have.
    Add(AddCertificateArgs),
    /// Take a certificate away.
    Remove(CertificateArgs),
    /// Follow an authority that changed its name: all certificates that it signed get the new one.
    MoveIssuer(super::move_issuer::MoveIssuerArgs),
}

/// A certificate: the file, or both its names.
#[derive(Args)]
pub(crate) struct CertificateArgs {
    #[command(flatten)]
    user: UserArgs,
    /// The certificate in PEM; - for standard input.
    #[arg(long, alias = "pem-file", value_name = "FILE", required_unless_present = "subject")]
    file: Option<PathBuf>,
    /// Whom it names, as CN=Mira,O=Lab,C=IT or /C=IT/O=Lab/CN=Mira.
    #[arg(long, value_name = "DN", requires = "issuer", conflicts_with = "file")]
    subject: Option<String>,
    /// Who signed it, in either form.
    #[arg(long, value_name = "DN", requires = "subject", conflicts_with = "file")]
    issuer: Option<String>,
}

#[derive(Args)]
pub(crate) struct AddCertificateArgs {
    #[command(flatten)]
    certificate: CertificateArgs,
    #[command(flatten)]
    rank: RankArgs,
}

/// What is said of a certificate or a key when it is added.
#[derive(Args)]
pub(crate) struct RankArgs {
    /// A name for it.
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    label: String,
    /// Make it the one that counts. The first always is.
    #[arg(long)]
    primary: bool,
}

impl CertificateArgs {
    fn body(&self) -> Result<Certificate, Failure> {
        let pem = self.file.as_deref().map(input::text).transpose()?;
        let text = |value: &Option<String>| value.clone().unwrap_or_default();
        Ok(Certificate {
            subject: text(&self.subject),
            issuer: text(&self.issuer),
            pem: pem.map_or_else(String::new, |pem| pem.to_string()),
            ..Certificate::default()
        })
    }
}

impl AddCertificateArgs {
    pub(super) fn call(self) -> Result<Call, Failure> {
        let Self { certificate, rank: RankArgs { label, primary } } = self;
        let body = Certificate { label, primary, ..certificate.body()? };
        Ok(certificate.user.send(&ADD_CERTIFICATE, &[], &body))
    }
}

impl CertificateArgs {
    pub(super) fn call(self) -> Result<Call, Failure> {
        Ok(self.user.send(&REMOVE_CERTIFICATE, &[], &self.body()?))
    }
}

#[derive(Subcommand)]
pub(crate) enum SshKeyCommand {
    /// Add a public key, or change label and rank of one that they have.
    Add(AddSshKeyArgs),
    /// Take a public key away.
    Remove(SshKeyArgs),
}

#[derive(Args)]
pub(crate) struct AddSshKeyArgs {
    #[command(flatten)]
    user: UserArgs,
    /// File with the public key, such as `id_ed25519.pub`; - for standard input.
    #[arg(long, value_name = "FILE")]
    file: PathBuf,
    #[command(flatten)]
    rank: RankArgs,
}

#[derive(Args)]
pub(crate) struct SshKeyArgs {
    #[command(flatten)]
    user: UserArgs,
    /// The key's fingerprint, as user show has it, or `ssh-keygen -l`.
    fingerprint: String,
}

impl SshKeyCommand {
    pub(super) fn call(self) -> Result<Call, Failure> {
        Ok(match self {
            Self::Add(AddSshKeyArgs { user, file, rank: RankArgs { label, primary } }) => {
                let value = input::text(&file)?.trim().to_owned();
                user.send(&ADD_SSH_KEY, &[], &SshKey { value, label, primary })
            }
            Self::Remove(SshKeyArgs { user, fingerprint }) => {
                user.send(&REMOVE_SSH_KEY, &[], &KnownSshKey { fingerprint })
            }
        })
    }
}

#[derive(Subcommand)]
pub(crate) enum AccountCommand {
    /// Link an account that they have at another provider.
    Add(AccountArgs),
    /// Take such a link away.
    Remove(AccountArgs),
}

#[derive(Args)]
pub(crate) struct AccountArgs {
    #[command(flatten)]
    user: UserArgs,
    /// What the other provider speaks.
    #[arg(long, value_enum)]
    kind: Provider,
    /// The other provider: an issuer, or an entity id.
    #[arg(long, value_name = "URI")]
    issuer: String,
    /// What it calls them.
    #[arg(long, value_name = "TEXT")]
    subject: String,
}

impl AccountCommand {
    pub(super) fn call(self) -> Call {
        let (endpoint, AccountArgs { user, kind, issuer, subject }) = match self {
            Self::Add(account) => (LINK_ACCOUNT, account),
            Self::Remove(account) => (UNLINK_ACCOUNT, account),
        };
        user.send(&endpoint, &[], &LinkedAccount { kind, issuer, subject })
    }
}
