//! Commands for a VO's signing keys and certificates, and for the `vomses` and `.lsc` entries derived from them.

use std::path::PathBuf;

use clap::Args;
use serde_json::{Value, json};
use woad_admin_api::Secret;
use woad_admin_api::voms::{CREATE_CSR, CreateCsrRequest, IMPORT, ImportCertificateRequest, SHOW, SWITCH};

use super::{VoArgs, view};
use crate::admin::ApiCall;
use crate::commands::OperatorContext;
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::input;

/// The signing certificate and key of a previous server.
#[derive(Args)]
pub(crate) struct SignerFileArgs {
    /// Signing certificate of the previous server, in PEM format; - for standard input. Sites then need no changes.
    #[arg(long, value_name = "FILE", requires = "key")]
    pub(super) certificate: Option<PathBuf>,
    /// Unencrypted private key of that certificate, in PEM format.
    #[arg(long, value_name = "FILE", requires = "certificate")]
    key: Option<PathBuf>,
}

impl SignerFileArgs {
    pub(super) fn read(&self) -> Result<(String, Option<Secret>), CliError> {
        let certificate = self.certificate.as_deref().map(input::read_text).transpose()?;
        let key = self.key.as_deref().map(input::read_text).transpose()?.map(Secret);
        Ok((certificate.map_or_else(String::new, |text| text.to_string()), key))
    }
}

#[derive(Args)]
pub(crate) struct RequestCertificateArgs {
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
pub(crate) struct ImportCertificateArgs {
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
pub(crate) struct SwitchSignerArgs {
    #[command(flatten)]
    vo: VoArgs,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

#[derive(Args)]
pub(crate) struct PrintLscArgs {
    #[command(flatten)]
    vo: VoArgs,
    /// Print the file for the alternative signer, which the VO can be switched to.
    #[arg(long)]
    other: bool,
}

pub(super) async fn request_certificate(
    operator: &OperatorContext,
    args: RequestCertificateArgs,
) -> Result<(), CliError> {
    let body = CreateCsrRequest { new_key: args.new_key, subject: args.subject };
    let render_csr = |response: &Value| string_field(response, "certificate_request");
    operator.call_and_show(ApiCall::with_body(&CREATE_CSR, &args.vo.path_params(), &body), render_csr).await
}

fn string_field(object: &Value, name: &str) -> String {
    object.get(name).and_then(Value::as_str).unwrap_or_default().to_owned()
}

pub(super) async fn import_certificate(
    operator: &OperatorContext,
    args: &ImportCertificateArgs,
) -> Result<(), CliError> {
    let certificate = input::read_text(&args.certificate)?.to_string();
    let key = args.key.as_deref().map(input::read_text).transpose()?.map(Secret);
    let call = ApiCall::with_body(&IMPORT, &args.vo.path_params(), &ImportCertificateRequest { certificate, key });
    operator
        .call_and_show(call, |vo| {
            let pending = vo.get("other_signer").filter(|signer| signer.get("replaced_ms").is_none());
            let lsc = pending.map(|signer| {
                format!("\n{} for the pending certificate:\n{}", lsc_path(vo), string_field(signer, "lsc"))
            });
            view::render_vo(vo) + &lsc.unwrap_or_default()
        })
        .await
}

/// Returns the path at which sites keep the `.lsc` file.
fn lsc_path(vo: &Value) -> String {
    format!("/etc/grid-security/vomsdir/{}", string_field(vo, "lsc_path"))
}

pub(super) async fn switch(operator: &OperatorContext, args: &SwitchSignerArgs) -> Result<(), CliError> {
    let prompt = format!("Sign for {} with the other certificate? Sites must already have its .lsc file.", args.vo.vo);
    operator.confirm(&args.confirmation, ApiCall::new(&SHOW, &args.vo.path_params()), &prompt).await?;
    operator.call_and_show(ApiCall::new(&SWITCH, &args.vo.path_params()), view::render_vo).await
}

/// Builds the error for a VO that does not have the requested certificate yet.
fn missing_certificate_error(vo: &VoArgs) -> CliError {
    CliError::Usage(format!("{} has no such certificate yet; woadctl voms show {0} says what is missing", vo.vo))
}

pub(super) async fn print_vomses(operator: &OperatorContext, args: &VoArgs) -> Result<(), CliError> {
    let vo = operator.call(ApiCall::new(&SHOW, &args.path_params())).await?;
    let line = vo.get("vomses").and_then(Value::as_str).ok_or_else(|| missing_certificate_error(args))?;
    operator.output.print(&json!({ "vomses": line }), |_| line.to_owned())
}

pub(super) async fn print_lsc(operator: &OperatorContext, args: &PrintLscArgs) -> Result<(), CliError> {
    let vo = operator.call(ApiCall::new(&SHOW, &args.vo.path_params())).await?;
    let signer = vo
        .get(if args.other { "other_signer" } else { "signer" })
        .ok_or_else(|| missing_certificate_error(&args.vo))?;
    let lsc = string_field(signer, "lsc");
    operator.output.print(&json!({ "file": lsc_path(&vo), "lsc": lsc }), |_| lsc.clone())
}
