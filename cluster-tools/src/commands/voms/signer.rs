//! Keys and certificates of a VO, and the lines that others need for them.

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

/// The certificate and key that another server signed with.
#[derive(Args)]
pub(crate) struct FileArgs {
    /// The certificate that an older server signed with, in PEM; - for standard input. Sites then change nothing.
    #[arg(long, value_name = "FILE", requires = "key")]
    pub(super) certificate: Option<PathBuf>,
    /// Its private key in PEM, without a password.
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
    /// For a new key. Default: for the one that waits for its certificate, or else for the present one.
    #[arg(long)]
    new_key: bool,
    /// The subject. Default: that of the present certificate, or the host name.
    #[arg(long, value_name = "DN", default_value = "", hide_default_value = true)]
    subject: String,
}

#[derive(Args)]
pub(crate) struct ImportArgs {
    #[command(flatten)]
    vo: VoArgs,
    /// The certificate with those of its authorities, in PEM; - for standard input.
    #[arg(long, value_name = "FILE")]
    certificate: PathBuf,
    /// Its private key in PEM, if it is none of the VO's.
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
    /// For the signer that the VO can be switched to.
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
            let lsc = waits.map(|signer| format!("\n{} for the one that waits:\n{}", file(vo), text(signer, "lsc")));
            shown::table(vo) + &lsc.unwrap_or_default()
        })
        .await
}

/// Where sites have the `.lsc` file.
fn file(vo: &Value) -> String {
    format!("/etc/grid-security/vomsdir/{}", text(vo, "lsc_path"))
}

pub(super) async fn switch(operator: &Operator, args: &SwitchArgs) -> Result<(), Failure> {
    let question = format!("Sign for {} with the other certificate? Sites need its .lsc file by now.", args.vo.vo);
    operator.confirm(&args.confirmation, Call::ask(&SHOW, &args.vo.parts()), &question).await?;
    operator.tell(Call::ask(&SWITCH, &args.vo.parts()), shown::table).await
}

/// A VO has nothing to give to others yet.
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
