//! Imports the database of INDIGO IAM. The importer goes by the columns in the dump, not by a version number.

mod clients;
mod grants;
mod groups;
mod inventory;
mod labels;
mod policies;
mod realm;
mod secrets;
mod users;

use std::path::PathBuf;

use clap::Args;

use super::dump::{DatabaseDump, DumpArgs, DumpRow, DumpTable, RowCells, RowIndex, SourceSchema};
use super::plan::encode_base64;
use super::{ImportPlan, redirect_uris};
use crate::error::CliError;

#[derive(Args)]
pub(crate) struct ImportIndigoArgs {
    #[command(flatten)]
    dump: DumpArgs,
    /// Keystore with the signing keys that services already trust: the file set in `IAM_KEY_STORE_LOCATION`.
    #[arg(long, value_name = "FILE")]
    keystore: Option<PathBuf>,
    /// ID of the active signing key in the keystore: the value of `IAM_JWK_DEFAULT_KEY_ID`.
    #[arg(long, value_name = "KID", default_value = "rsa1", requires = "keystore")]
    signs: String,
    /// File with the value of `IAM_TOTP_MFA_PASSWORD_TO_ENCRYPT_AND_DECRYPT`; needed if users have second factors. A
    /// previous password may follow on a second line.
    #[arg(long, value_name = "FILE")]
    totp_password_file: Option<PathBuf>,
    #[arg(long, value_name = "CLIENT=URI", help = redirect_uris::HELP)]
    redirect_uri: Vec<redirect_uris::ClientRedirectUri>,
}

/// Keeps only what is needed of the large tables, because an installation has millions of access tokens.
fn should_keep_row(table: &DumpTable, cells: &mut RowCells) -> bool {
    let cell_text =
        |column: &str| table.column_index(column).and_then(|index| cells.get(index)?.as_deref()).unwrap_or_default();
    match table.name() {
        "token_scope" => cell_text("scope") == clients::REGISTRATION_SCOPE,
        "authentication_holder_request_parameter" => grants::PARAMETERS.contains(&cell_text("param")),
        "access_token" => {
            let cell = table.column_index("token_value").and_then(|index| cells.get_mut(index)?.as_mut());
            if let Some(token) = cell {
                *token = sha256_base64(token).into();
            }
            true
        }
        _ => true,
    }
}

/// Returns the SHA-256 of a text, in base64.
fn sha256_base64(text: &str) -> String {
    encode_base64(aws_lc_rs::digest::digest(&aws_lc_rs::digest::SHA256, text.as_bytes()))
}

pub(super) const SCHEMA: SourceSchema = SourceSchema {
    product: "INDIGO IAM",
    inventory: inventory::INVENTORY,
    required_tables: &[
        ("iam_account", &["id", "uuid", "username", "password", "active", "user_info_id", "creationtime"]),
        ("iam_user_info", &["id", "email"]),
        ("client_details", &["id", "client_id", "client_secret", "token_endpoint_auth_method"]),
        ("iam_scope_policy", &["id", "rule"]),
    ],
    should_keep_row,
    has_timestamps: |table| !table.starts_with("iam_") || table.ends_with("_request"),
};

/// The dump, with indexes of the tables that others refer to.
struct IndigoDatabase<'a> {
    dump: &'a DatabaseDump,
    accounts: RowIndex<'a>,
    groups: RowIndex<'a>,
    clients: RowIndex<'a>,
    now_ms: u64,
}

fn user_key(account: DumpRow<'_>) -> String {
    format!("person:{}", account.text("uuid"))
}

fn group_key(group: DumpRow<'_>) -> String {
    format!("group:{}", group.text("uuid"))
}

/// Reads the dump and the keystore, and builds the import plan.
///
/// # Errors
/// When a file cannot be read, the dump is not from INDIGO IAM, or the password for second factors is missing or wrong.
pub(crate) fn build_plan(args: &ImportIndigoArgs, realm_id: &str, now_ms: u64) -> Result<ImportPlan, CliError> {
    let mut plan = ImportPlan::default();
    secrets::add_signing_keys(&mut plan, args.keystore.as_deref(), &args.signs)?;
    let dump = &args.dump.read(&SCHEMA)?;
    if dump.count_rows("iam_account") == 0 {
        return Err(CliError::Aborted("the dump has no users: was it created with --no-data?".to_owned()));
    }
    let accounts = dump.index_by("iam_account", "id");
    let groups = dump.index_by("iam_group", "id");
    let clients = dump.index_by("client_details", "id");
    let database = IndigoDatabase { dump, accounts, groups, clients, now_ms };
    let seeds = secrets::decrypt_totp_seeds(dump, args.totp_password_file.as_deref())?;
    realm::add_to_plan(&mut plan, &database);
    groups::add_to_plan(&mut plan, &database);
    policies::add_to_plan(&mut plan, &database);
    users::add_to_plan(&mut plan, &database, &seeds);
    clients::add_to_plan(&mut plan, &database, realm_id);
    redirect_uris::replace_wildcards(&mut plan, &args.redirect_uri)?;
    grants::add_to_plan(&mut plan, &database);
    SCHEMA.inventory.report_omissions(&mut plan, dump);
    Ok(plan)
}
