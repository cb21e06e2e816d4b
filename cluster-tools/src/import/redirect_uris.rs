//! `--redirect-uri`: exact redirect URIs for imported clients, in place of those that Woad does not accept.

use std::str::FromStr;

use serde_json::{Value, json};
use woad_admin_api::import::ImportRecordKind;

use super::ImportPlan;
use crate::error::CliError;

/// The description of the option, for each importer that has it.
pub(super) const HELP: &str = "Exact redirect URI for a client, in place of its URIs with a wildcard. Can be repeated";

/// A redirect URI for one client, written as `CLIENT=URI`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct ClientRedirectUri {
    client: String,
    uri: String,
}

impl FromStr for ClientRedirectUri {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let (client, uri) = text.split_once('=').ok_or("expected CLIENT=URI")?;
        if uri.contains('*') || reqwest::Url::parse(uri).is_err() {
            return Err("the URI must be absolute, and have no wildcard");
        }
        Ok(Self { client: client.to_owned(), uri: uri.to_owned() })
    }
}

/// Replaces the wildcard URIs of the clients in the plan.
///
/// # Errors
/// When the plan has no such client.
pub(super) fn replace_wildcards(plan: &mut ImportPlan, replacements: &[ClientRedirectUri]) -> Result<(), CliError> {
    for ClientRedirectUri { client, uri } in replacements {
        let fields = plan.stages.values_mut().flatten().find_map(|item| match &mut item.record.content {
            ImportRecordKind::Client(imported) if imported.id == *client => Some(&mut imported.fields),
            _ => None,
        });
        let not_found =
            || CliError::Usage(format!("--redirect-uri: the source has no client {client} that can be imported"));
        if let Value::Array(uris) = fields.ok_or_else(not_found)?.entry("redirect_uris").or_insert_with(|| json!([])) {
            uris.retain(|old| old != uri && !old.as_str().is_some_and(|old| old.contains('*')));
            uris.push(uri.as_str().into());
        }
    }
    Ok(())
}
