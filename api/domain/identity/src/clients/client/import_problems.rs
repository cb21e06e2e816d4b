//! The reasons why an imported client cannot work as it did at its source, each with the command that fixes it. They
//! depend on the client's current settings, so a repeated import no longer reports those that have been fixed.

use raft_store_core::{AbortError, Read};
use serde_json::Value;

use super::import::{ImportedClient, is_supported_redirect};
use super::{AuthMethod, Client, CodeChallengeMethod, GrantType};
use crate::access::{self, Caller, Permission};
use crate::ids::RealmId;

/// Quotes a word for a POSIX shell, if that is necessary.
fn quote(word: &str) -> String {
    let is_plain = word.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.:/@".contains(&byte));
    if is_plain { word.to_owned() } else { format!("'{}'", word.replace('\'', r"'\''")) }
}

fn list_source_values<'a>(imported: &'a ImportedClient, field: &str) -> Vec<&'a str> {
    imported.fields.get(field).and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_str).collect()
}

/// Returns the options that give a client the authorization code grant in place of the implicit one. `--grant-type`
/// replaces the whole list.
fn format_code_grant_options(row: &Client) -> String {
    let is_kept = |grant: &&GrantType| match grant {
        GrantType::AuthorizationCode => true,
        GrantType::Implicit => false,
        other => row.allows_grant(**other),
    };
    GrantType::ALL
        .iter()
        .filter(is_kept)
        .map(|grant| format!("--grant-type {}", grant.name()))
        .collect::<Vec<_>>()
        .join(" ")
}

fn find_redirect_problem(row: &Client, imported: &ImportedClient, update: &str) -> Option<String> {
    let source_uris = list_source_values(imported, "redirect_uris");
    let source_grants = list_source_values(imported, "grant_types");
    let uses_browser =
        [GrantType::AuthorizationCode, GrantType::Implicit].iter().any(|grant| source_grants.contains(&grant.name()));
    let has_new_uri = row.redirect_uris.iter().any(|uri| !source_uris.contains(&uri.as_str()));
    let lacks_uri = !has_new_uri && !source_uris.iter().all(|uri| is_supported_redirect(uri));
    let has_grant = row.allows_grant(GrantType::AuthorizationCode) || row.allows_grant(GrantType::Implicit);
    if !uses_browser || source_uris.is_empty() || (has_grant && !lacks_uri) {
        return None;
    }
    let mut uris: Vec<&str> = row.redirect_uris.iter().map(String::as_str).collect();
    // A later run may have got exact URIs that the first one did not have.
    uris.extend(source_uris.into_iter().filter(|uri| row.redirect_uris.is_empty() && is_supported_redirect(uri)));
    uris.extend(lacks_uri.then_some("URI"));
    let uris = uris.iter().map(|uri| format!("--redirect-uri {}", quote(uri))).collect::<Vec<_>>().join(" ");
    let effect = if has_grant { "may fail to sign users in" } else { "cannot sign users in" };
    let condition = if lacks_uri { " until it has an exact URI for each that was dropped" } else { "" };
    // A client that has kept the implicit grant gets a separate line about it.
    let has_lost_implicit = !has_grant && source_grants.contains(&GrantType::Implicit.name());
    let flow = if has_lost_implicit { ", and must use the code flow instead of the implicit flow" } else { "" };
    Some(format!("{effect}{condition}{flow}: {update} {uris} {}", format_code_grant_options(row)))
}

fn list_problems(row: &Client, imported: &ImportedClient, realm: &RealmId) -> Result<Vec<String>, AbortError> {
    let target = format!("{realm} {}", quote(imported.id.as_str()));
    let update = format!("woadctl client update {target}");
    let rotate = format!("woadctl client rotate-secret {target} --yes");
    let method = row.auth_method()?;
    let is_public = method == AuthMethod::None;
    let pkce = row.code_challenge_method;
    let mut problems = Vec::from_iter(find_redirect_problem(row, imported, &update));
    let uses_browser =
        !problems.is_empty() || row.allows_grant(GrantType::AuthorizationCode) || row.allows_grant(GrantType::Implicit);
    if row.allows_grant(GrantType::Implicit) {
        let grants = format_code_grant_options(row);
        problems.push(format!("cannot use the implicit flow; once it uses the code flow: {update} {grants}"));
    }
    if pkce == CodeChallengeMethod::Plain.stored() {
        problems.push(format!("cannot use PKCE with the method plain; once it sends S256: {update} --pkce S256"));
    } else if is_public && uses_browser && pkce != CodeChallengeMethod::S256.stored() {
        problems.push(format!(
            "is public, so it must send PKCE, which the old server did not require; once it does: {update} --pkce S256"
        ));
    }
    if is_public && row.allows_grant(GrantType::ClientCredentials) {
        problems.push(format!(
            "is public, so it cannot use client_credentials: {update} --auth-method client_secret_basic && {rotate}"
        ));
    }
    if method.needs_secret() && row.secrets.is_empty() {
        problems.push(format!("needs a new secret: {rotate}"));
    }
    Ok(problems)
}

/// Lists the problems of an imported client. A client that is disabled or deleted has none.
///
/// # Errors
/// When the caller is not an operator, or storage fails.
pub fn list_client_problems(
    read: &dyn Read,
    realm: &RealmId,
    imported: &ImportedClient,
    caller: &Caller,
) -> Result<Vec<String>, AbortError> {
    access::authorize(read, realm, caller, Permission::Operate)?;
    let client = super::get(read, realm, &imported.id)?.filter(|client| client.row.active);
    client.map_or(Ok(Vec::new()), |client| list_problems(&client.row, imported, realm))
}
