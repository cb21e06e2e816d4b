//! `woadctl import`: imports users and groups from a file, or everything that another server holds.

mod lines;

use std::collections::BTreeMap;

use clap::{Args, Subcommand};
use serde_json::Value;
use woad_admin_api::JsonObject;
use woad_admin_api::realm::{RealmSettingValues, UpdateRealmRequest};
use woad_admin_api::{realm, user};

use super::OperatorContext;
use crate::admin::{ApiCall, Paginator};
use crate::error::CliError;
use crate::import::records::{DEFAULT_CONCURRENCY, Progress};
use crate::import::{EmailForecast, ImportReport, PlanSender, RowVerdict, file, indigo, keycloak, scim, voms};
use crate::output::print_note;
use crate::table::{array_field, format_cell, is_true};
use crate::units::pluralise;

#[derive(Args)]
#[command(args_conflicts_with_subcommands = true, subcommand_negates_reqs = true)]
pub(crate) struct ImportArgs {
    #[command(subcommand)]
    source: Option<ImportCommand>,
    #[command(flatten)]
    lines: Option<lines::ImportLinesArgs>,
}

#[derive(Subcommand)]
enum ImportCommand {
    /// Import an INDIGO IAM database, including IDs, secrets, keys and refresh tokens.
    Indigo(ImportSourceArgs<indigo::ImportIndigoArgs>),
    /// Import a VOMS Admin database.
    Voms(ImportSourceArgs<voms::ImportVomsArgs>),
    /// Import a Keycloak realm export.
    Keycloak(ImportSourceArgs<keycloak::ImportKeycloakArgs>),
    /// Import users and groups from CSV, a workbook, LDIF or JSON lines.
    File(ImportSourceArgs<file::ImportFileArgs>),
    /// Import users and groups from a running SCIM server.
    Scim(ImportSourceArgs<scim::ImportScimArgs>),
}

#[derive(Args)]
#[group(skip)]
struct ImportSourceArgs<A: Args> {
    #[command(flatten)]
    source: A,
    #[command(flatten)]
    options: ImportOptions,
}

#[derive(Args)]
struct ImportOptions {
    /// Realm ID.
    #[arg(long)]
    realm: String,
    /// Write nothing, and report what would happen.
    #[arg(long)]
    dry_run: bool,
    /// Hold the realm's reminders and notices until you release them with `realm update REALM --hold-emails false`.
    #[arg(long)]
    hold_emails: bool,
    /// Number of concurrent requests.
    #[arg(long, value_name = "NUMBER", default_value_t = DEFAULT_CONCURRENCY, value_parser = lines::parse_parallelism)]
    parallel: usize,
}

/// Returns the IDs of the realm's users, by the labels that hold their VOMS Admin numbers. INDIGO IAM's importer sets
/// the same labels.
async fn load_voms_user_ids(
    operator: &OperatorContext,
    realm: &str,
) -> Result<BTreeMap<(String, String), String>, CliError> {
    let mut pages = Paginator::new(&operator.admin, "users", || ApiCall::new(&user::LIST, &[realm])).with_retries();
    let mut user_ids = BTreeMap::new();
    while let Some(page) = pages.next_page().await? {
        for user in &page {
            let labels =
                array_field(user, "labels").iter().filter(|label| format_cell(label, "name").starts_with("voms."));
            user_ids.extend(
                labels
                    .map(|label| ((format_cell(label, "name"), format_cell(label, "value")), format_cell(user, "id"))),
            );
        }
    }
    Ok(user_ids)
}

async fn hold_emails(operator: &OperatorContext, realm: &str) -> Result<(), CliError> {
    let settings = RealmSettingValues::from_iter([("hold_emails".to_owned(), true.into())]);
    let body = UpdateRealmRequest { settings: Some(JsonObject(settings)), ..UpdateRealmRequest::default() };
    operator.admin.call_with_retries(|| ApiCall::with_body(&realm::UPDATE, &[realm], &body)).await.map(drop)
}

/// Says whether the emails that follow are held, and how to change that.
fn print_email_note(options: &ImportOptions, report: &ImportReport, is_already_held: bool) {
    let realm = &options.realm;
    if is_already_held || (options.hold_emails && !options.dry_run) {
        print_note(&format!("emails are on hold; to send them: woadctl realm update {realm} --hold-emails false"));
    } else if options.dry_run && !options.hold_emails && !report.emails.to_counts().is_empty() {
        print_note(
            "the emails would be sent within a day of the import, most of them at once, unless you pass --hold-emails",
        );
    }
}

pub(crate) async fn run(operator: &OperatorContext, args: ImportArgs) -> Result<(), CliError> {
    let Some(source) = args.source else {
        let lines = args.lines.ok_or_else(|| {
            CliError::Usage("no source specified; woadctl import --help lists what can be imported".to_owned())
        })?;
        return lines::run(operator, lines).await;
    };
    let (ImportCommand::Indigo(ImportSourceArgs { options, .. })
    | ImportCommand::Voms(ImportSourceArgs { options, .. })
    | ImportCommand::Keycloak(ImportSourceArgs { options, .. })
    | ImportCommand::File(ImportSourceArgs { options, .. })
    | ImportCommand::Scim(ImportSourceArgs { options, .. })) = &source;
    let realm = operator.admin.call_with_retries(|| ApiCall::new(&realm::SHOW, &[&options.realm])).await?;
    let now_ms = jiff::Timestamp::now().as_millisecond().unsigned_abs();
    let mut plan = match &source {
        ImportCommand::Indigo(args) => indigo::build_plan(&args.source, &options.realm, now_ms)?,
        ImportCommand::Voms(args) => {
            voms::build_plan(&args.source, &load_voms_user_ids(operator, &options.realm).await?, now_ms)?
        }
        ImportCommand::Keycloak(args) => {
            keycloak::build_plan(&args.source, &options.realm, &format_cell(&realm, "issuer"))?
        }
        ImportCommand::File(args) => file::build_plan(&args.source)?,
        ImportCommand::Scim(args) => scim::build_plan(&args.source).await?,
    };
    if plan.is_empty() && plan.report.count_lines(RowVerdict::NotCarried) == 0 {
        return Err(CliError::Aborted("there is nothing to import in the source".to_owned()));
    }
    let settings = realm.get("settings").unwrap_or(&Value::Null);
    plan.resolve_duplicates(is_true(settings, "email_unique"));
    plan.check_signing_algorithm(&options.realm, &format_cell(settings, "access_token_alg"));
    print_note(&plan.summarise());
    plan.report.emails = EmailForecast::new(settings, now_ms);
    let imports_aup = plan.has_aup();
    plan.report.emails.load_existing(&operator.admin, &options.realm, imports_aup).await?;
    if options.hold_emails && !options.dry_run {
        hold_emails(operator, &options.realm).await?;
    }
    let progress = Progress::new(print_note);
    let sender = PlanSender {
        admin: &operator.admin,
        realm: &options.realm,
        concurrency: options.parallel,
        dry_run: options.dry_run,
        progress: &progress,
    };
    let result = sender.run(&mut plan).await;
    operator.output.print(&plan.report.sort_and_serialize(options.dry_run), ImportReport::render)?;
    print_email_note(options, &plan.report, is_true(settings, "hold_emails"));
    result.inspect_err(|_| {
        print_note("interrupted; what was imported is kept, and the same command resumes from there");
    })?;
    if plan.report.has_existing_users() {
        print_note(
            "records from an earlier run are kept, even if they have since been deleted or revoked at the source",
        );
    }
    let problems = [
        (RowVerdict::NotCarried, "record", "that cannot be imported"),
        (RowVerdict::Urgent, "item", "on which you must act"),
    ];
    let problems: Vec<String> = problems
        .into_iter()
        .map(|(verdict, noun, clause)| (plan.report.count_lines(verdict), noun, clause))
        .filter(|(count, ..)| *count != 0)
        .map(|(count, noun, clause)| format!("{} {clause}", pluralise(count, noun)))
        .collect();
    if problems.is_empty() {
        Ok(())
    } else {
        Err(CliError::Aborted(format!("the report lists {}", problems.join(", and "))))
    }
}
