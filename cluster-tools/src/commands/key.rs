//! `woadctl key`: manages the signing keys of a realm.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use serde_json::Value;
use woad_admin_api::Secret;
use woad_admin_api::signing_key::{
    ALLOW_EDDSA, IMPORT_KEYS, ImportKeysRequest, KEYS, REVOKE_KEY, ROTATE_KEY, RotateKeyRequest,
};

use super::{OperatorContext, not_found_error};
use crate::admin::ApiCall;
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::input;
use crate::table::{extract_rows, render_columns};

/// The warning that services with a cached key set reject new tokens for a while.
const IMMEDIATE_ROTATION_WARNING: &str = "Services that cache the key set (FTS for a day, Rucio for 12 hours, most others for less) \
    reject new tokens until they fetch it again";

#[derive(Subcommand)]
pub(crate) enum KeyCommand {
    /// List the signing keys of a realm. Private keys are never shown.
    List(ListKeysArgs),
    /// Rotate a signing key early. Each key is rotated automatically after 180 days.
    Rotate(RotateKeyArgs),
    /// Import the keys that signed tokens on a previous server, such as INDIGO IAM's keystore.
    Import(ImportKeysArgs),
    /// Allow clients to have their ID tokens signed with Ed25519.
    AllowEddsa(AllowEddsaArgs),
    /// Remove a possibly compromised key from the key set. Tokens that it signed become invalid.
    #[command(alias = "withdraw")]
    Revoke(RevokeKeyArgs),
}

#[derive(Args)]
pub(crate) struct ListKeysArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct RotateKeyArgs {
    /// Realm ID.
    realm: String,
    /// Algorithm of the key to rotate.
    #[arg(long, value_name = "ALG", value_parser = ["ES256", "RS256"], ignore_case = true)]
    alg: String,
    /// Sign with the next key immediately, instead of two days after it was published. For emergencies.
    #[arg(long, alias = "at-once")]
    immediately: bool,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

#[derive(Args)]
pub(crate) struct RevokeKeyArgs {
    /// Realm ID.
    realm: String,
    /// Key ID.
    kid: String,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

#[derive(Args)]
pub(crate) struct ImportKeysArgs {
    /// Realm ID.
    realm: String,
    /// JSON Web Key Set with private keys; - for standard input.
    #[arg(long, value_name = "FILE")]
    file: PathBuf,
    /// ID of the key to sign with from now on, because services already trust it. The other keys only verify, for 31
    /// days.
    #[arg(long, value_name = "KID")]
    signs: Option<String>,
}

#[derive(Args)]
pub(crate) struct AllowEddsaArgs {
    /// Realm ID.
    realm: String,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

fn render_keys(response: &Value) -> String {
    let rows = extract_rows(response, "keys", &["kid", "alg", "state", "created_ms", "signs_since_ms", "replaced_ms"]);
    render_columns(&["KID", "ALG", "STATE", "CREATED", "SIGNS SINCE", "REPLACED"], &rows)
}

pub(crate) async fn run(operator: &OperatorContext, command: KeyCommand) -> Result<(), CliError> {
    match command {
        KeyCommand::List(ListKeysArgs { realm }) => {
            operator.call_and_show(ApiCall::new(&KEYS, &[&realm]), render_keys).await
        }
        KeyCommand::Rotate(RotateKeyArgs { realm, alg, immediately, confirmation }) => {
            if immediately {
                let question =
                    format!("Start signing with a new {alg} key in realm {realm} now? {IMMEDIATE_ROTATION_WARNING}.");
                operator.confirm(&confirmation, ApiCall::new(&KEYS, &[&realm]), &question).await?;
            }
            let body = RotateKeyRequest { alg: alg.to_ascii_uppercase(), immediate: immediately };
            operator.call_and_show(ApiCall::with_body(&ROTATE_KEY, &[&realm], &body), render_keys).await
        }
        KeyCommand::Import(ImportKeysArgs { realm, file, signs }) => {
            let body = ImportKeysRequest { keystore: Secret(input::read_text(&file)?), signing_key_id: signs };
            operator.call_and_show(ApiCall::with_body(&IMPORT_KEYS, &[&realm], &body), render_keys).await
        }
        KeyCommand::AllowEddsa(AllowEddsaArgs { realm, confirmation }) => {
            let question = format!(
                "Publish an Ed25519 key in realm {realm}? Some services reject a whole key set, and with it \
                 every token, if it has a key type that they do not know; `woadctl key revoke` removes the key \
                 again."
            );
            operator.confirm(&confirmation, ApiCall::new(&KEYS, &[&realm]), &question).await?;
            operator.call_and_show(ApiCall::new(&ALLOW_EDDSA, &[&realm]), render_keys).await
        }
        KeyCommand::Revoke(RevokeKeyArgs { realm, kid, confirmation }) => {
            let question = format!(
                "Revoke key {kid} of realm {realm}? Every token that it signed will be rejected: by Woad \
                 immediately, and by services that cache the key set when they fetch it again."
            );
            let not_found = not_found_error(&format!("signing key {kid} in realm {realm}"), "key list");
            let list = ApiCall::new(&KEYS, &[&realm]);
            let is_target = |key: &Value| key.get("kid").and_then(Value::as_str) == Some(&kid);
            operator.confirm_listed(&confirmation, list, "keys", is_target, not_found, &question).await?;
            operator.delete(ApiCall::new(&REVOKE_KEY, &[&realm, &kid]), "signing key", kid).await
        }
    }
}
