//! `woadctl voms …`

pub(crate) mod check;
mod shown;
mod signer;

pub(super) use shown::explained;

use clap::{Args, Subcommand};
use serde_json::Value;
use woad_admin_api::Object;
use woad_admin_api::voms::{CREATE, CreateVo, DELETE, LIST, MEMBERS, SHOW, UPDATE, UpdateVo, VoSettings};

use super::idempotency::IdempotencyArgs;
use super::{Operator, idle};
use crate::admin::{Call, Pages};
use crate::confirm::Confirmation;
use crate::failure::Failure;
use crate::input;
use crate::table::{cell, columns, list};

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Make a VO. Prints the request for its certificate, unless it takes over those of an older server.
    Create(CreateArgs),
    /// List the VOs of a realm.
    List(ListArgs),
    /// Show a VO with its signer, and what is missing.
    Show(VoArgs),
    /// Change the settings that are named.
    #[command(name = "update", alias = "set")]
    Set(SetArgs),
    /// Delete a VO with its keys. The groups stay.
    Delete(DeleteArgs),
    /// List who is in a VO, with the names of their certificates as grid-maps have them.
    Members(MembersArgs),
    /// Print a certificate request, for an authority.
    Request(signer::RequestArgs),
    /// Take the authority's answer. One with another name or issuer than the present certificate's waits.
    ImportCertificate(signer::ImportArgs),
    /// Sign with the certificate that waits. The same command goes back.
    Switch(signer::SwitchArgs),
    /// Print the line for the vomses file of people's machines.
    Vomses(VoArgs),
    /// Print the .lsc file for sites.
    Lsc(signer::LscArgs),
    /// Ask a VOMS server for an attribute certificate, and verify it as sites do. Exit code 1 if something is wrong.
    Check(check::CheckArgs),
}

#[derive(Args)]
pub(crate) struct ListArgs {
    /// The realm's id.
    realm: String,
}

#[derive(Args)]
pub(crate) struct VoArgs {
    /// The realm's id.
    realm: String,
    /// The VO's name.
    vo: String,
}

impl VoArgs {
    fn parts(&self) -> [&str; 2] {
        [&self.realm, &self.vo]
    }
}

#[derive(Args)]
pub(crate) struct CreateArgs {
    #[command(flatten)]
    vo: VoArgs,
    /// The host name that people's machines and sites know.
    #[arg(long, value_name = "NAME")]
    host: String,
    /// The port that they know. Every node listens there for this VO alone.
    #[arg(long, value_name = "NUMBER")]
    port: u16,
    #[command(flatten)]
    files: signer::FileArgs,
    /// The subject to request a certificate for. Default: the host name.
    #[arg(long, value_name = "DN", default_value = "", hide_default_value = true, conflicts_with = "certificate")]
    subject: String,
    #[command(flatten)]
    settings: VoSettings,
    #[command(flatten)]
    idempotency: IdempotencyArgs,
}

#[derive(Args)]
pub(crate) struct SetArgs {
    #[command(flatten)]
    vo: VoArgs,
    /// The host name that people's machines and sites know: both then need new files.
    #[arg(long, value_name = "NAME")]
    host: Option<String>,
    /// The port that they know.
    #[arg(long, value_name = "NUMBER")]
    port: Option<u16>,
    #[command(flatten)]
    settings: VoSettings,
}

#[derive(Args)]
pub(crate) struct DeleteArgs {
    #[command(flatten)]
    vo: VoArgs,
    #[command(flatten)]
    confirmation: Confirmation,
}

#[derive(Args)]
pub(crate) struct MembersArgs {
    #[command(flatten)]
    vo: VoArgs,
    /// Only those of this group, or with this role.
    #[arg(long, value_name = "FQAN")]
    fqan: Option<String>,
}

pub(crate) async fn run(operator: &Operator, command: Command) -> Result<(), Failure> {
    match command {
        Command::Create(args) => create(operator, args).await,
        Command::List(args) => operator.tell(Call::ask(&LIST, &[&args.realm]), shown::list).await,
        Command::Show(vo) => operator.tell(Call::ask(&SHOW, &vo.parts()), shown::table).await,
        Command::Set(args) => set(operator, args).await,
        Command::Delete(args) => {
            let question = format!("Delete VO {} with its keys? Nobody gets certificates for it any more.", args.vo.vo);
            operator.confirm(&args.confirmation, Call::ask(&SHOW, &args.vo.parts()), &question).await?;
            operator.delete(Call::ask(&DELETE, &args.vo.parts()), "VO", args.vo.vo.as_str()).await
        }
        Command::Members(args) => members(operator, &args).await,
        Command::Request(args) => signer::request(operator, args).await,
        Command::ImportCertificate(args) => signer::import(operator, &args).await,
        Command::Switch(args) => signer::switch(operator, &args).await,
        Command::Vomses(vo) => signer::vomses(operator, &vo).await,
        Command::Lsc(args) => signer::lsc(operator, &args).await,
        Command::Check(args) => check::run(operator, args).await,
    }
}

async fn create(operator: &Operator, args: CreateArgs) -> Result<(), Failure> {
    let CreateArgs { vo: VoArgs { realm, vo: name }, host, port, files, subject, settings, idempotency } = args;
    let (certificate, key) = files.read()?;
    let body = CreateVo { name, host, port, settings: Object(settings), certificate, key, subject };
    let call = Call::send(&CREATE, &[&realm], &body).with_key(idempotency.key());
    operator.tell(call, shown::table).await.map_err(|failure| idempotency.explain(failure))
}

async fn set(operator: &Operator, args: SetArgs) -> Result<(), Failure> {
    let settings = input::fields(None, &args.settings)?;
    let settings = (!settings.is_empty()).then_some(Object(args.settings));
    let body = UpdateVo { host: args.host, port: args.port, settings };
    if input::fields(None, &body)?.is_empty() {
        return Err(idle("voms set"));
    }
    operator.tell(Call::send(&UPDATE, &args.vo.parts(), &body), shown::table).await
}

async fn members(operator: &Operator, args: &MembersArgs) -> Result<(), Failure> {
    let call = || {
        let call = Call::ask(&MEMBERS, &args.vo.parts());
        args.fqan.iter().fold(call, |call, fqan| call.with("fqan", fqan))
    };
    let members = Pages::new(&operator.admin, "members", call).all().await?;
    operator.output.show(&serde_json::json!({ "members": members }), |shown| {
        // A line for each certificate, because names hold spaces.
        let lines = |one: &Value| {
            let names = list(one, "subjects").iter().filter_map(Value::as_str);
            let names: Vec<&str> = names.collect();
            let names = if names.is_empty() { vec!["-"] } else { names };
            names.into_iter().map(|name| vec![cell(one, "user_name"), name.to_owned()]).collect::<Vec<_>>()
        };
        columns(&["USER NAME", "CERTIFICATE"], &list(shown, "members").iter().flat_map(lines).collect::<Vec<_>>())
    })
}
