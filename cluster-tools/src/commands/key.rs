//! `woadctl key`: manages the signing keys of a realm.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use serde_json::Value;
use woad_admin_api::Secret;
use woad_admin_api::realm::{ALLOW_EDDSA, IMPORT_KEYS, ImportKeys, KEYS, ROTATE_KEY, RotateKey, WITHDRAW_KEY};

use super::Operator;
use crate::admin::Call;
use crate::confirm::Confirmation;
use crate::failure::Failure;
use crate::input;
use crate::table::{columns, rows};

/// The warning that services with a cached key set reject new tokens for a while.
const AT_ONCE: &str = "Services that cache the key set (FTS for a day, Rucio for 12 hours, most others for less) \
    reject new tokens until they fetch it again";

#[derive(Subcommand)]
pub(crate) enum Command {
    /// List the signing keys of a realm. Private keys are never shown.
    List(RealmArgs),
    /// Rotate a signing key early. Each key is rotated automatically after 180 days.
    Rotate(RotateArgs),
    /// Import the keys that signed tokens on a previous server, such as INDIGO IAM's keystore.
    Import(ImportArgs),
    /// Allow clients to have their ID tokens signed with Ed25519.
    AllowEddsa(AllowEddsaArgs),
    /// Remove a possibly compromised key from the key set. Tokens that it signed become invalid.
    Withdraw(WithdrawArgs),
}

#[derive(Args)]
pub(crate) struct RealmArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct RotateArgs {
    /// Realm ID.
    realm: String,
    /// Algorithm of the key to rotate.
    #[arg(long, value_name = "ALG", value_parser = ["ES256", "RS256"], ignore_case = true)]
    alg: String,
    /// Sign with the next key immediately, instead of two days after it was published. For emergencies.
    #[arg(long)]
    at_once: bool,
    #[command(flatten)]
    confirmation: Confirmation,
}

#[derive(Args)]
pub(crate) struct WithdrawArgs {
    /// Realm ID.
    realm: String,
    /// Key ID.
    kid: String,
    #[command(flatten)]
    confirmation: Confirmation,
}

#[derive(Args)]
pub(crate) struct ImportArgs {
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
    confirmation: Confirmation,
}

fn keys(answer: &Value) -> String {
    let rows = rows(answer, "keys", &["kid", "alg", "state", "created_ms", "signs_since_ms", "replaced_ms"]);
    columns(&["KID", "ALG", "STATE", "CREATED", "SIGNS SINCE", "REPLACED"], &rows)
}

pub(crate) async fn run(operator: &Operator, command: Command) -> Result<(), Failure> {
    match command {
        Command::List(RealmArgs { realm }) => operator.tell(Call::ask(&KEYS, &[&realm]), keys).await,
        Command::Rotate(RotateArgs { realm, alg, at_once, confirmation }) => {
            if at_once {
                let question = format!("Start signing with a new {alg} key in realm {realm} now? {AT_ONCE}.");
                operator.confirm(&confirmation, Call::ask(&KEYS, &[&realm]), &question).await?;
            }
            let body = RotateKey { alg: alg.to_ascii_uppercase(), at_once };
            operator.tell(Call::send(&ROTATE_KEY, &[&realm], &body), keys).await
        }
        Command::Import(ImportArgs { realm, file, signs }) => {
            let body = ImportKeys { keystore: Secret(input::text(&file)?), signs };
            operator.tell(Call::send(&IMPORT_KEYS, &[&realm], &body), keys).await
        }
        Command::AllowEddsa(AllowEddsaArgs { realm, confirmation }) => {
            let question = format!(
                "Publish an Ed25519 key in realm {realm}? Some services reject a whole key set, and with it \
                 every token, if it has a key type that they do not know; `woadctl key withdraw` removes the key \
                 again."
            );
            operator.confirm(&confirmation, Call::ask(&KEYS, &[&realm]), &question).await?;
            operator.tell(Call::ask(&ALLOW_EDDSA, &[&realm]), keys).await
        }
        Command::Withdraw(WithdrawArgs { realm, kid, confirmation }) => {
            let question = format!(
                "Revoke key {kid} of realm {realm}? Every token that it signed will be rejected: by Woad \
                 immediately, and by services that cache the key set when they fetch it again."
            );
            let what = format!("signing key {kid} in realm {realm}");
            let all = (Call::ask(&KEYS, &[&realm]), "keys");
            let is_it = |key: &Value| key.get("kid").and_then(Value::as_str) == Some(&kid);
            operator.confirm_listed(&confirmation, all, is_it, (&what, "key list"), &question).await?;
            operator.delete(Call::ask(&WITHDRAW_KEY, &[&realm, &kid]), "signing key", kid).await
        }
    }
}
