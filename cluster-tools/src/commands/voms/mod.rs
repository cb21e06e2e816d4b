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
    /// Create a VO. Prints a certificate signing request, unless the VO reuses the certificate and key of a previous
    /// server.
    Create(CreateArgs),
    /// List the VOs of a realm.
    List(ListArgs),
    /// Show a VO, its signing certificate, and anything that is still missing.
    Show(VoArgs),
    /// Update the specified settings of a VO.
    #[command(name = "update", alias = "set")]
    Set(SetArgs),
    /// Delete a VO and its keys. Its groups are kept.
    Delete(DeleteArgs),
    /// List the members of a VO, with their certificate subjects in grid-mapfile notation.
    Members(MembersArgs),
    /// Print a certificate signing request to send to a certificate authority (CA).
    Request(signer::RequestArgs),
    /// Import the certificate issued by the CA. If its subject or issuer differs from the current certificate's, it
    /// stays pending until you switch to it.
    ImportCertificate(signer::ImportArgs),
    /// Start signing with the pending certificate. Run the command again to switch back.
    Switch(signer::SwitchArgs),
    /// Print the line for the vomses file on users' machines.
    Vomses(VoArgs),
    /// Print the .lsc file for sites.
    Lsc(signer::LscArgs),
    /// Request an attribute certificate from a VOMS server, and verify it as sites do. Exits with code 1 if a problem
    /// is found.
    Check(check::CheckArgs),
}

#[derive(Args)]
pub(crate) struct ListArgs {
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
    fn parts(&self) -> [&str; 2] {
        [&self.realm, &self.vo]
    }
}

#[derive(Args)]
pub(crate) struct CreateArgs {
    #[command(flatten)]
    vo: VoArgs,
    /// Host name that clients and sites use for the VO.
    #[arg(long, value_name = "NAME")]
    host: String,
    /// Port that clients use. Every node listens on it for this VO only.
    #[arg(long, value_name = "NUMBER")]
    port: u16,
    #[command(flatten)]
    files: signer::FileArgs,
    /// Subject of the certificate signing request. Default: the host name.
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
    /// List only members of this group, or with this role.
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
            let question = format!("Delete VO {} and its keys? No more attribute certificates are issued for it.", args.vo.vo);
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
        // One line per certificate, because subjects contain spaces.
        let lines = |one: &Value| {
            let names = list(one, "subjects").iter().filter_map(Value::as_str);
            let names: Vec<&str> = names.collect();
            let names = if names.is_empty() { vec!["-"] } else { names };
            names.into_iter().map(|name| vec![cell(one, "user_name"), name.to_owned()]).collect::<Vec<_>>()
        };
        columns(&["USER NAME", "CERTIFICATE"], &list(shown, "members").iter().flat_map(lines).collect::<Vec<_>>())
    })
}
