//! Imports the secrets that INDIGO IAM keeps outside its database: the signing keys, and the password that encrypts
//! TOTP seeds.

use std::collections::BTreeMap;
use std::num::NonZeroU32;
use std::path::Path;

use aws_lc_rs::aead::{AES_128_GCM, Aad, LessSafeKey, Nonce, UnboundKey};
use aws_lc_rs::pbkdf2;
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde_json::{Value, json};
use woad_admin_api::Secret;
use woad_admin_api::import::Thing;
use zeroize::Zeroizing;

use super::super::dump::{Dump, Row};
use super::super::plan::{base64, secret};
use super::super::{Plan, Verdict};
use crate::failure::Failure;
use crate::import::records::Progress;
use crate::input;
use crate::output::note;

/// Prefixes of the public parts (`n` or `x`) of the keys whose private parts are published in INDIGO IAM's source code.
const PUBLISHED: [&str; 7] = [
    "4GRvJuFantVV3JdjwQOAkf",
    "bLXFVEMeuFm7P9baCgUXb0",
    "l081_MZpipySxN1mfZBepo",
    "mQ66-HnNsuRNwUbL3zlXTU",
    "kArK5siuWMMBEZl6hB4Gdh",
    "mUQYBZK6-c2k15FOvy_LwN",
    "o9ucbfnu4syo0nYULMSvZx",
];
const ROUNDS: NonZeroU32 = NonZeroU32::MIN.saturating_add(65_535);
/// The combined size of salt, nonce and tag in bytes.
const AROUND_SEED: usize = 16 + 12 + 16;
/// If this many seeds fail to decrypt before any succeeds, the password is wrong.
const TRIES: usize = 20;

/// Adds each key of the keystore.
pub(super) fn keys(plan: &mut Plan, keystore: Option<&Path>, signs: &str) -> Result<(), Failure> {
    let Some(path) = keystore else {
        plan.say(
            Verdict::LeftBehind,
            ("--keystore", ""),
            "not specified: services pick up the realm's own keys within a day",
        );
        return Ok(());
    };
    let set = input::object(path)?;
    let all = set.get("keys").and_then(Value::as_array).map(Vec::as_slice).unwrap_or_default();
    let text = |key: &Value, name: &str| key.get(name).and_then(Value::as_str).unwrap_or_default().to_owned();
    if !all.iter().any(|key| text(key, "kid") == signs) {
        let kids: Vec<String> = all.iter().map(|key| text(key, "kid")).collect();
        return Err(Failure::Usage(format!(
            "{} has no key {signs}, only [{}]: choose one with --signs",
            path.display(),
            kids.join(", ")
        )));
    }
    for key in all {
        let (kid, public) = (text(key, "kid"), text(key, "n") + &text(key, "x"));
        if PUBLISHED.iter().any(|start| public.starts_with(start)) {
            let why = "is not imported: its private key is published in INDIGO IAM's source code, so anyone can \
                forge the old server's tokens";
            plan.say(Verdict::Urgent, ("keystore", &kid), why);
            continue;
        }
        if kid == signs {
            plan.signed_by = Some(if text(key, "kty") == "EC" { "ES256" } else { "RS256" });
        }
        let keystore = Secret(json!({ "keys": [key] }).to_string().into());
        plan.add(("keystore", &kid), format!("key:{public}"), Thing::Key { keystore, signs: kid == signs });
    }
    Ok(())
}

/// Decrypts a stored seed: salt, nonce, and the base32 seed encrypted with AES-128-GCM.
fn open(stored: &str, password: &str) -> Option<Secret> {
    let mut bytes = Zeroizing::new(BASE64_STANDARD.decode(stored).ok()?);
    let (salt, rest) = bytes.split_first_chunk_mut::<16>()?;
    let (nonce, sealed) = rest.split_first_chunk_mut::<12>()?;
    let mut key = Zeroizing::new([0; 16]);
    pbkdf2::derive(pbkdf2::PBKDF2_HMAC_SHA256, ROUNDS, salt, password.as_bytes(), key.as_mut_slice());
    let key = LessSafeKey::new(UnboundKey::new(&AES_128_GCM, key.as_slice()).ok()?);
    let text = key.open_in_place(Nonce::assume_unique_for_key(*nonce), Aad::empty(), sealed).ok()?;
    let seed = Zeroizing::new(
        data_encoding::BASE32_NOPAD.decode(str::from_utf8(text).ok()?.trim_end_matches('=').as_bytes()).ok()?,
    );
    secret(&base64(seed.as_slice()))
}

/// Decrypts the seeds of all active authenticator apps, by the account's row ID. The value is `None` if a seed cannot
/// be decrypted.
pub(super) fn seeds<'a>(
    dump: &'a Dump,
    password_file: Option<&Path>,
) -> Result<BTreeMap<&'a str, Option<Secret>>, Failure> {
    // A malformed seed fails with any password, so it must not count against this one.
    let is_sealed =
        |row: &Row<'_>| BASE64_STANDARD.decode(row.text("secret")).is_ok_and(|bytes| bytes.len() > AROUND_SEED);
    let (used, broken): (Vec<_>, Vec<_>) =
        dump.rows("iam_totp_mfa").filter(|row| row.is("active")).partition(is_sealed);
    let mut seeds: BTreeMap<_, _> = broken.iter().map(|row| (row.text("account_id"), None)).collect();
    if used.is_empty() {
        return Ok(seeds);
    }
    let needed =
        || Failure::Usage(format!("{} users have a second factor: --totp-password-file is required", used.len()));
    let password = input::text(password_file.ok_or_else(needed)?)?;
    let (progress, mut any) = (Progress::new(note), false);
    progress.begin("second factors", Some(used.len() as u64));
    for row in &used {
        let seed = password.lines().find_map(|password| open(row.text("secret"), password));
        any |= seed.is_some();
        seeds.insert(row.text("account_id"), seed);
        progress.advance(1);
        if !any && seeds.len() >= broken.len() + TRIES {
            break;
        }
    }
    progress.end();
    if any {
        Ok(seeds)
    } else {
        Err(Failure::Stopped(
            "the password in --totp-password-file decrypts no second factor; nothing was written".to_owned(),
        ))
    }
}
