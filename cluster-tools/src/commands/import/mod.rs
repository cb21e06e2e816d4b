//! `woadctl import`: imports users and groups from a file, or everything that another server holds.

mod lines;

use std::collections::BTreeMap;

use clap::{Args, Subcommand};
use serde_json::Value;
use woad_admin_api::{realm, user};

use super::Operator;
use crate::admin::{Call, Pages};
use crate::failure::Failure;
use crate::import::records::{AT_ONCE, Progress};
use crate::import::{Report, Sender, file, indigo, keycloak, scim, voms};
use crate::output::note;
use crate::table::{cell, is, list};

#[derive(Args)]
#[command(args_conflicts_with_subcommands = true, subcommand_negates_reqs = true)]
pub(crate) struct ImportArgs {
    #[command(subcommand)]
    source: Option<Source>,
    #[command(flatten)]
    lines: Option<lines::LinesArgs>,
}

#[derive(Subcommand)]
enum Source {
    /// Import an INDIGO IAM database, including IDs, secrets, keys and refresh tokens.
    Indigo(With<indigo::IndigoArgs>),
    /// Import a VOMS Admin database.
    Voms(With<voms::VomsArgs>),
    /// Import a Keycloak realm export.
    Keycloak(With<keycloak::KeycloakArgs>),
    /// Import users and groups from CSV, a workbook, LDIF or JSON lines.
    File(With<file::FileArgs>),
    /// Import users and groups from a running SCIM server.
    Scim(With<scim::ScimArgs>),
}

#[derive(Args)]
#[group(skip)]
struct With<A: Args> {
    #[command(flatten)]
    source: A,
    #[command(flatten)]
    how: How,
}

#[derive(Args)]
struct How {
    /// Realm ID.
    #[arg(long)]
    realm: String,
    /// Write nothing, and report what would happen.
    #[arg(long)]
    dry_run: bool,
    /// Number of concurrent requests.
    #[arg(long, value_name = "NUMBER", default_value_t = AT_ONCE, value_parser = lines::at_once)]
    parallel: usize,
}

/// Returns the IDs of the realm's users, by the labels that hold their VOMS Admin numbers. INDIGO IAM's importer sets
/// the same labels.
async fn labelled(operator: &Operator, realm: &str) -> Result<BTreeMap<(String, String), String>, Failure> {
    let (mut pages, mut all) =
        (Pages::new(&operator.admin, "users", || Call::ask(&user::LIST, &[realm])).patient(), BTreeMap::new());
    while let Some(page) = pages.next().await? {
        for person in &page {
            let labels = list(person, "labels").iter().filter(|label| cell(label, "name").starts_with("voms."));
            all.extend(labels.map(|label| ((cell(label, "name"), cell(label, "value")), cell(person, "id"))));
        }
    }
    Ok(all)
}

pub(crate) async fn run(operator: &Operator, args: ImportArgs) -> Result<(), Failure> {
    let Some(source) = args.source else {
        let lines =
            args.lines.ok_or_else(|| Failure::Usage("no source specified; woadctl import --help lists what can be imported".to_owned()))?;
        return lines::run(operator, lines).await;
    };
    let (Source::Indigo(With { how, .. })
    | Source::Voms(With { how, .. })
    | Source::Keycloak(With { how, .. })
    | Source::File(With { how, .. })
    | Source::Scim(With { how, .. })) = &source;
    let realm = operator.admin.insist(|| Call::ask(&realm::SHOW, &[&how.realm])).await?;
    let mut plan = match &source {
        Source::Indigo(args) => indigo::plan(&args.source, jiff::Timestamp::now().as_millisecond().unsigned_abs())?,
        Source::Voms(args) => voms::plan(&args.source, &labelled(operator, &how.realm).await?)?,
        Source::Keycloak(args) => keycloak::plan(&args.source, &cell(&realm, "issuer"))?,
        Source::File(args) => file::plan(&args.source)?,
        Source::Scim(args) => scim::plan(&args.source).await?,
    };
    if plan.is_empty() && plan.report.missing() == 0 {
        return Err(Failure::Stopped("there is nothing to import in the source".to_owned()));
    }
    let settings = realm.get("settings").unwrap_or(&Value::Null);
    plan.settle_shared(is(settings, "email_unique"));
    plan.check_algorithm(&cell(settings, "access_token_alg"));
    note(&plan.found());
    let progress = Progress::new(note);
    let sender = Sender {
        admin: &operator.admin,
        realm: &how.realm,
        at_once: how.parallel,
        dry_run: how.dry_run,
        progress: &progress,
    };
    let sent = sender.run(&mut plan).await;
    operator.output.show(&plan.report.sorted(how.dry_run), Report::table)?;
    sent.inspect_err(|_| note("interrupted; what was imported is kept, and the same command resumes from there"))?;
    if plan.report.met_people() {
        note("records from an earlier run are kept, even if they have since been deleted or revoked at the source");
    }
    match plan.report.missing() {
        0 => Ok(()),
        missing => Err(Failure::Stopped(format!("the report lists {missing} that cannot be imported"))),
    }
}
