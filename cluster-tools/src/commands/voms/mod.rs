//! `woadctl voms`: manages VOs and their signing certificates.

pub(crate) mod check;
mod signer;
mod view;

pub(super) use view::render_voms_explanation;

use clap::{Args, Subcommand};
use serde_json::Value;
use woad_admin_api::JsonObject;
use woad_admin_api::voms::{CREATE, CreateVoRequest, DELETE, LIST, MEMBERS, SHOW, UPDATE, UpdateVoRequest, VoSettings};

use super::idempotency::IdempotencyArgs;
use super::{OperatorContext, empty_update_error};
use crate::admin::{ApiCall, Paginator};
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::input;
use crate::table::{array_field, format_cell, render_columns};

#[derive(Subcommand)]
pub(crate) enum VomsCommand {
    /// Create a VO. Prints a certificate signing request, unless the VO reuses the certificate and key of a previous
    /// server.
    Create(CreateVoArgs),
    /// List the VOs of a realm.
    List(ListVosArgs),
    /// Show a VO, its signing certificate, and anything that is still missing.
    Show(VoArgs),
    /// Update the specified settings of a VO.
    #[command(alias = "set")]
    Update(UpdateVoArgs),
    /// Delete a VO and its keys. Its groups are kept.
    Delete(DeleteVoArgs),
    /// Inspect the members of a VO.
    #[command(subcommand)]
    Member(VoMemberCommand),
    /// Superseded by `voms member list`.
    #[command(hide = true)]
    Members(ListVoMembersArgs),
    /// Print a certificate signing request to send to a certificate authority (CA).
    Request(signer::RequestCertificateArgs),
    /// Import the certificate issued by the CA. If its subject or issuer differs from the current certificate's, it
    /// stays pending until you switch to it.
    ImportCertificate(signer::ImportCertificateArgs),
    /// Start signing with the pending certificate. Run the command again to switch back.
    Switch(signer::SwitchSignerArgs),
    /// Print the line for the vomses file on users' machines.
    Vomses(VoArgs),
    /// Print the .lsc file for sites.
    Lsc(signer::PrintLscArgs),
    /// Request an attribute certificate from a VOMS server, and verify it as sites do. Exits with code 1 if a problem
    /// is found.
    Check(check::CheckVomsArgs),
}

#[derive(Subcommand)]
pub(crate) enum VoMemberCommand {
    /// List the members of a VO, with their certificate subjects in grid-mapfile notation.
    List(ListVoMembersArgs),
}

#[derive(Args)]
pub(crate) struct ListVosArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct VoArgs {
    /// Realm ID.
    realm: String,
    /// VO name.
    vo: String,
}

impl VoArgs {
    fn path_params(&self) -> [&str; 2] {
        [&self.realm, &self.vo]
    }
}

#[derive(Args)]
pub(crate) struct CreateVoArgs {
    #[command(flatten)]
    vo: VoArgs,
    /// Host name that clients and sites use for the VO.
    #[arg(long, value_name = "NAME")]
    host: String,
    /// Port that clients use. Every node listens on it for this VO only.
    #[arg(long, value_name = "NUMBER")]
    port: u16,
    #[command(flatten)]
    files: signer::SignerFileArgs,
    /// Subject of the certificate signing request. Default: the host name.
    #[arg(long, value_name = "DN", default_value = "", hide_default_value = true, conflicts_with = "certificate")]
    subject: String,
    #[command(flatten)]
    settings: VoSettings,
    #[command(flatten)]
    idempotency: IdempotencyArgs,
}

#[derive(Args)]
pub(crate) struct UpdateVoArgs {
    #[command(flatten)]
    vo: VoArgs,
    /// Host name that clients and sites use for the VO. After a change, both need new configuration files.
    #[arg(long, value_name = "NAME")]
    host: Option<String>,
    /// Port that clients use.
    #[arg(long, value_name = "NUMBER")]
    port: Option<u16>,
    #[command(flatten)]
    settings: VoSettings,
}

#[derive(Args)]
pub(crate) struct DeleteVoArgs {
    #[command(flatten)]
    vo: VoArgs,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

#[derive(Args)]
pub(crate) struct ListVoMembersArgs {
    #[command(flatten)]
    vo: VoArgs,
    /// List only members of this group, or with this role.
    #[arg(long, value_name = "FQAN")]
    fqan: Option<String>,
}

pub(crate) async fn run(operator: &OperatorContext, command: VomsCommand) -> Result<(), CliError> {
    match command {
        VomsCommand::Create(args) => create(operator, args).await,
        VomsCommand::List(args) => {
            operator.call_and_show(ApiCall::new(&LIST, &[&args.realm]), view::render_vo_list).await
        }
        VomsCommand::Show(vo) => operator.call_and_show(ApiCall::new(&SHOW, &vo.path_params()), view::render_vo).await,
        VomsCommand::Update(args) => update(operator, args).await,
        VomsCommand::Delete(args) => {
            let prompt =
                format!("Delete VO {} and its keys? No more attribute certificates are issued for it.", args.vo.vo);
            operator.confirm(&args.confirmation, ApiCall::new(&SHOW, &args.vo.path_params()), &prompt).await?;
            operator.delete(ApiCall::new(&DELETE, &args.vo.path_params()), "VO", args.vo.vo.as_str()).await
        }
        VomsCommand::Member(VoMemberCommand::List(args)) | VomsCommand::Members(args) => {
            list_members(operator, &args).await
        }
        VomsCommand::Request(args) => signer::request_certificate(operator, args).await,
        VomsCommand::ImportCertificate(args) => signer::import_certificate(operator, &args).await,
        VomsCommand::Switch(args) => signer::switch(operator, &args).await,
        VomsCommand::Vomses(vo) => signer::print_vomses(operator, &vo).await,
        VomsCommand::Lsc(args) => signer::print_lsc(operator, &args).await,
        VomsCommand::Check(args) => check::run(operator, args).await,
    }
}

async fn create(operator: &OperatorContext, args: CreateVoArgs) -> Result<(), CliError> {
    let CreateVoArgs { vo: VoArgs { realm, vo: name }, host, port, files, subject, settings, idempotency } = args;
    let (certificate, key) = files.read()?;
    let body = CreateVoRequest { name, host, port, settings: JsonObject(settings), certificate, key, subject };
    let call = ApiCall::with_body(&CREATE, &[&realm], &body).with_idempotency_key(idempotency.key());
    operator.call_and_show(call, view::render_vo).await.map_err(|failure| idempotency.add_retry_hint(failure))
}

async fn update(operator: &OperatorContext, args: UpdateVoArgs) -> Result<(), CliError> {
    let settings = input::merge_fields(None, &args.settings)?;
    let settings = (!settings.is_empty()).then_some(JsonObject(args.settings));
    let body = UpdateVoRequest { host: args.host, port: args.port, settings };
    if input::merge_fields(None, &body)?.is_empty() {
        return Err(empty_update_error("voms set"));
    }
    operator.call_and_show(ApiCall::with_body(&UPDATE, &args.vo.path_params(), &body), view::render_vo).await
}

async fn list_members(operator: &OperatorContext, args: &ListVoMembersArgs) -> Result<(), CliError> {
    let build_call = || {
        let call = ApiCall::new(&MEMBERS, &args.vo.path_params());
        args.fqan.iter().fold(call, |call, fqan| call.query("fqan", fqan))
    };
    let members = Paginator::new(&operator.admin, "members", build_call).fetch_all().await?;
    operator.output.print(&serde_json::json!({ "members": members }), |output| {
        // One line per certificate, because subjects contain spaces.
        let member_lines = |member: &Value| {
            let names = array_field(member, "subjects").iter().filter_map(Value::as_str);
            let names: Vec<&str> = names.collect();
            let names = if names.is_empty() { vec!["-"] } else { names };
            names.into_iter().map(|name| vec![format_cell(member, "user_name"), name.to_owned()]).collect::<Vec<_>>()
        };
        render_columns(
            &["USER NAME", "CERTIFICATE"],
            &array_field(output, "members").iter().flat_map(member_lines).collect::<Vec<_>>(),
        )
    })
}
