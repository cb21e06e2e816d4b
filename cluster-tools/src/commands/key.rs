//! `woadctl key …`: signing keys of a realm.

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

/// What services refuse for a while, and why.
const AT_ONCE: &str = "Services that keep the key set (FTS for a day, Rucio for 12 hours, most others for less) refuse new tokens \
                       until they read it again";

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Show the signing keys of a realm, public halves only.
    List(RealmArgs),
    /// Replace a signing key before its time. By itself each is replaced after 180 days.
    Rotate(RotateArgs),
    /// Take over keys that signed tokens at a former server, such as INDIGO IAM's keystore.
    Import(ImportArgs),
    /// Let clients have their ID tokens signed by Ed25519.
    AllowEddsa(AllowEddsaArgs),
    /// Take a key that may be known to somebody else out of the key set: its tokens count no more.
    Withdraw(WithdrawArgs),
}

#[derive(Args)]
pub(crate) struct RealmArgs {
    /// The realm's id.
    realm: String,
}

#[derive(Args)]
pub(crate) struct RotateArgs {
    /// The realm's id.
    realm: String,
    /// Which key: that for ES256 or that for RS256.
    #[arg(long, value_name = "ALG", value_parser = ["ES256", "RS256"], ignore_case = true)]
    alg: String,
    /// Have the next key sign now, and not two days after it was published. For emergencies.
    #[arg(long)]
    at_once: bool,
    #[command(flatten)]
    confirmation: Confirmation,
}

#[derive(Args)]
pub(crate) struct WithdrawArgs {
    /// The realm's id.
    realm: String,
    /// The key's id.
    kid: String,
    #[command(flatten)]
    confirmation: Confirmation,
}

#[derive(Args)]
pub(crate) struct ImportArgs {
    /// The realm's id.
    realm: String,
    /// A JSON Web Key Set with private keys; - for standard input.
    #[arg(long, value_name = "FILE")]
    file: PathBuf,
    /// The key that signs from now on, because services know it already. The others only verify, for 31 days.
    #[arg(long, value_name = "KID")]
    signs: Option<String>,
}

#[derive(Args)]
pub(crate) struct AllowEddsaArgs {
    /// The realm's id.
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
                let question = format!("Have a new {alg} key of realm {realm} sign now? {AT_ONCE}.");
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
                "Publish an Ed25519 key in realm {realm}? Some services refuse a whole key set, and with it every token, when \
                 it has a key of a kind that they don't know; `woadctl key withdraw` takes the key away again."
            );
            operator.confirm(&confirmation, Call::ask(&KEYS, &[&realm]), &question).await?;
            operator.tell(Call::ask(&ALLOW_EDDSA, &[&realm]), keys).await
        }
        Command::Withdraw(WithdrawArgs { realm, kid, confirmation }) => {
            let question = format!(
                "Withdraw key {kid} of realm {realm}? Every token that it signed is refused: here at once, by services that \
                 keep the key set when they read it again."
            );
            let what = format!("signing key {kid} in realm {realm}");
            let all = (Call::ask(&KEYS, &[&realm]), "keys");
            let is_it = |key: &Value| key.get("kid").and_then(Value::as_str) == Some(&kid);
            operator.confirm_listed(&confirmation, all, is_it, (&what, "key list"), &question).await?;
            operator.delete(Call::ask(&WITHDRAW_KEY, &[&realm, &kid]), "signing key", kid).await
        }
    }
}
