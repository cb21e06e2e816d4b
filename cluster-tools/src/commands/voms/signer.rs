//! Commands for a VO's signing keys and certificates, and for the `vomses` and `.lsc` entries derived from them.

use std::path::PathBuf;

use clap::Args;
use serde_json::{Value, json};
use woad_admin_api::Secret;
use woad_admin_api::voms::{IMPORT, ImportCertificate, REQUEST, RequestCertificate, SHOW, SWITCH};

use super::{VoArgs, shown};
use crate::admin::Call;
use crate::commands::Operator;
use crate::confirm::Confirmation;
use crate::failure::Failure;
use crate::input;

/// The signing certificate and key of a previous server.
#[derive(Args)]
pub(crate) struct FileArgs {
    /// Signing certificate of the previous server, in PEM format; - for standard input. Sites then need no changes.
    #[arg(long, value_name = "FILE", requires = "key")]
    pub(super) certificate: Option<PathBuf>,
    /// Unencrypted private key of that certificate, in PEM format.
    #[arg(long, value_name = "FILE", requires = "certificate")]
    key: Option<PathBuf>,
}

impl FileArgs {
    pub(super) fn read(&self) -> Result<(String, Option<Secret>), Failure> {
        let certificate = self.certificate.as_deref().map(input::text).transpose()?;
        let key = self.key.as_deref().map(input::text).transpose()?.map(Secret);
        Ok((certificate.map_or_else(String::new, |text| text.to_string()), key))
    }
}

#[derive(Args)]
pub(crate) struct RequestArgs {
    #[command(flatten)]
    vo: VoArgs,
    /// Generate a new key. Default: use the key that is waiting for a certificate, or else the current key.
    #[arg(long)]
    new_key: bool,
    /// Certificate subject. Default: the subject of the current certificate, or else the host name.
    #[arg(long, value_name = "DN", default_value = "", hide_default_value = true)]
    subject: String,
}

#[derive(Args)]
pub(crate) struct ImportArgs {
    #[command(flatten)]
    vo: VoArgs,
    /// Certificate and its CA chain, in PEM format; - for standard input.
    #[arg(long, value_name = "FILE")]
    certificate: PathBuf,
    /// Private key of the certificate, in PEM format, if the VO does not already have it.
    #[arg(long, value_name = "FILE")]
    key: Option<PathBuf>,
}

#[derive(Args)]
pub(crate) struct SwitchArgs {
    #[command(flatten)]
    vo: VoArgs,
    #[command(flatten)]
    confirmation: Confirmation,
}

#[derive(Args)]
pub(crate) struct LscArgs {
    #[command(flatten)]
    vo: VoArgs,
    /// Print the file for the alternative signer, which the VO can be switched to.
    #[arg(long)]
    other: bool,
}

pub(super) async fn request(operator: &Operator, args: RequestArgs) -> Result<(), Failure> {
    let body = RequestCertificate { new_key: args.new_key, subject: args.subject };
    let text = |answer: &Value| text(answer, "certificate_request");
    operator.tell(Call::send(&REQUEST, &args.vo.parts(), &body), text).await
}

fn text(object: &Value, name: &str) -> String {
    object.get(name).and_then(Value::as_str).unwrap_or_default().to_owned()
}

pub(super) async fn import(operator: &Operator, args: &ImportArgs) -> Result<(), Failure> {
    let certificate = input::text(&args.certificate)?.to_string();
    let key = args.key.as_deref().map(input::text).transpose()?.map(Secret);
    let call = Call::send(&IMPORT, &args.vo.parts(), &ImportCertificate { certificate, key });
    operator
        .tell(call, |vo| {
            let waits = vo.get("other_signer").filter(|signer| signer.get("replaced_ms").is_none());
            let lsc = waits.map(|signer| format!("\n{} for the pending certificate:\n{}", file(vo), text(signer, "lsc")));
            shown::table(vo) + &lsc.unwrap_or_default()
        })
        .await
}

/// Returns the path at which sites keep the `.lsc` file.
fn file(vo: &Value) -> String {
    format!("/etc/grid-security/vomsdir/{}", text(vo, "lsc_path"))
}

pub(super) async fn switch(operator: &Operator, args: &SwitchArgs) -> Result<(), Failure> {
    let question = format!("Sign for {} with the other certificate? Sites must already have its .lsc file.", args.vo.vo);
    operator.confirm(&args.confirmation, Call::ask(&SHOW, &args.vo.parts()), &question).await?;
    operator.tell(Call::ask(&SWITCH, &args.vo.parts()), shown::table).await
}

/// Builds the error for a VO that does not have the requested certificate yet.
fn unsigned(vo: &VoArgs) -> Failure {
    Failure::Usage(format!("{} has no such certificate yet; woadctl voms show {0} says what is missing", vo.vo))
}

pub(super) async fn vomses(operator: &Operator, args: &VoArgs) -> Result<(), Failure> {
    let vo = operator.call(Call::ask(&SHOW, &args.parts())).await?;
    let line = vo.get("vomses").and_then(Value::as_str).ok_or_else(|| unsigned(args))?;
    operator.output.show(&json!({ "vomses": line }), |_| line.to_owned())
}

pub(super) async fn lsc(operator: &Operator, args: &LscArgs) -> Result<(), Failure> {
    let vo = operator.call(Call::ask(&SHOW, &args.vo.parts())).await?;
    let signer = vo.get(if args.other { "other_signer" } else { "signer" }).ok_or_else(|| unsigned(&args.vo))?;
    let lsc = text(signer, "lsc");
    operator.output.show(&json!({ "file": file(&vo), "lsc": lsc }), |_| lsc.clone())
}
