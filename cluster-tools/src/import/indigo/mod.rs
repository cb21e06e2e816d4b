//! Imports the database of INDIGO IAM. The importer goes by the columns in the dump, not by a version number.

mod clients;
mod grants;
mod groups;
mod labels;
mod policies;
mod realm;
mod secrets;
mod users;

use std::path::PathBuf;

use clap::Args;

use super::dump::{DatabaseDump, DumpArgs, DumpRow, DumpTable, RowCells, RowIndex, SourceSchema};
use super::plan::encode_base64;
use super::{ImportPlan, RowVerdict};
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
}

/// Tables that are imported, or that are needed to interpret others.
const IMPORTED_TABLES: &str = "access_token approved_site approved_site_scope authentication_holder authentication_holder_extension \
    authentication_holder_request_parameter authentication_holder_scope client_contact client_details client_grant_type client_last_used \
    client_post_logout_redirect_uri client_redirect_uri client_relying_party client_response_type client_scope iam_account \
    iam_account_attrs iam_account_authority iam_account_client iam_account_group iam_account_labels iam_address iam_aup \
    iam_aup_signature iam_authority iam_exchange_policy iam_exchange_scope_policies iam_group iam_group_attrs iam_group_labels \
    iam_group_request iam_oidc_id iam_reg_request iam_reg_request_labels iam_revoked_at iam_saml_id iam_scope_policy \
    iam_scope_policy_scope iam_ssh_key iam_totp_mfa iam_user_info iam_x509_cert pairwise_identifier refresh_token saved_user_auth \
    schema_version system_scope token_scope whitelisted_site whitelisted_site_scope";

/// Tables whose rows Woad has no use for, with the reason. Rows in any other table that is not imported are reported as
/// lost.
const SKIPPED_TABLES: [(&str, &str); 6] = [
    (
        "sign-ins that were in progress",
        "authorization_code device_code device_code_scope device_code_request_parameter spring_session spring_session_attributes",
    ),
    ("emails are not sent again", "iam_email_notification iam_notification_receiver"),
    ("Woad does not store proxy certificates and their private keys", "iam_x509_proxy"),
    (
        "the old server's own bookkeeping",
        "shedlock iam_totp_admin_key iam_totp_recovery_code iam_account_login_lockout iam_ext_authn iam_ext_authn_attr \
         saved_user_auth_authority saved_user_auth_info authentication_holder_authority authentication_holder_resource_id \
         authentication_holder_response_type",
    ),
    (
        "client settings that have no equivalent in Woad",
        "client_authority client_claims_redirect_uri client_default_acr_value client_request_uri client_resource",
    ),
    (
        "INDIGO IAM does not use these either",
        "address blacklisted_site saved_registered_client user_info resource_set resource_set_scope permission permission_scope \
         permission_ticket access_token_permissions policy policy_scope claim claim_issuer claim_token_format claim_to_policy \
         claim_to_permission_ticket",
    ),
];

fn is_listed(names: &str, name: &str) -> bool {
    names.split(' ').any(|listed| listed == name)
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
        name => is_listed(IMPORTED_TABLES, name),
    }
}

/// Returns the SHA-256 of a text, in base64.
fn sha256_base64(text: &str) -> String {
    encode_base64(aws_lc_rs::digest::digest(&aws_lc_rs::digest::SHA256, text.as_bytes()))
}

const SCHEMA: SourceSchema = SourceSchema {
    product: "INDIGO IAM",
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
pub(crate) fn build_plan(args: &ImportIndigoArgs, now_ms: u64) -> Result<ImportPlan, CliError> {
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
    clients::add_to_plan(&mut plan, &database);
    grants::add_to_plan(&mut plan, &database);
    for (name, table) in
        dump.tables.iter().filter(|(name, table)| table.total_rows != 0 && !is_listed(IMPORTED_TABLES, name))
    {
        match SKIPPED_TABLES.iter().find(|(_, names)| is_listed(names, name)) {
            Some((reason, _)) => plan.skip_rows(name, table.total_rows, reason),
            None => plan.report_row(
                RowVerdict::NotCarried,
                (name, &format!("all {} of its rows", table.total_rows)),
                "unknown table",
            ),
        }
    }
    Ok(plan)
}
