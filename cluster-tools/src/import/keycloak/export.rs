//! Reads the files of a Keycloak export. Keycloak writes users to separate files, and the realm file looks complete
//! without them.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::path::{Path, PathBuf};

use serde_json::Value;

use super::{ImportKeycloakArgs, array_field, get_str, placeholders};
use crate::error::CliError;

/// The maximum size of one file. Keycloak writes 50 users per file unless it is told to write a single one.
const MAX_FILE_BYTES: u64 = 1 << 30;

/// A realm with its users, from whichever files they are in.
pub(super) struct RealmExport {
    pub(super) realm: Value,
    /// The users, grouped by the name of their file.
    pub(super) users: Vec<(String, Vec<Value>)>,
    /// The number of federated users: users who are stored in a directory, and for whom Keycloak keeps only additional
    /// data.
    pub(super) federated_count: usize,
}

impl RealmExport {
    /// Lists the realm's groups at all levels.
    pub(super) fn list_groups(&self) -> Vec<&Value> {
        let mut groups = Vec::new();
        let mut pending: Vec<&Value> = array_field(&self.realm, "groups").iter().collect();
        while let Some(group) = pending.pop() {
            pending.extend(array_field(group, "subGroups"));
            groups.push(group);
        }
        groups
    }
}

fn read_json(path: &Path) -> Result<Value, CliError> {
    let file_error = |source| CliError::File { path: path.to_owned(), source };
    let bytes = File::open(path).and_then(|file| woad_text_file::read(file, MAX_FILE_BYTES)).map_err(file_error)?;
    // The parser's error would quote the file's content.
    let parse_error = |error: serde_json::Error| {
        let is_too_deep = error.to_string().starts_with("recursion limit");
        let reason = if is_too_deep { "is nested more than 127 levels deep" } else { "is not valid JSON" };
        file_error(std::io::Error::other(format!("{reason} (line {}, column {})", error.line(), error.column())))
    };
    let mut content = serde_json::from_slice(&bytes).map_err(parse_error)?;
    let mut unset = BTreeSet::new();
    placeholders::fill(&mut content, false, &|name| std::env::var(name).ok(), &mut unset);
    if !unset.is_empty() {
        let names = Vec::from_iter(unset).join(", ");
        return Err(file_error(std::io::Error::other(format!(
            "has placeholders for environment variables that are not set: {names}. Set them as for Keycloak; sudo \
             keeps them only with --preserve-env"
        ))));
    }
    Ok(content)
}

fn file_name(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

/// Selects the realm to import. Keycloak's `master` realm is selected only if it is requested or is the only realm.
fn select_realm(mut items: Vec<Value>, requested: Option<&str>) -> Result<Value, CliError> {
    items.retain(|realm| !get_str(realm, "realm").is_empty());
    let names = items.iter().map(|realm| get_str(realm, "realm")).collect::<Vec<_>>().join(", ");
    let is_only = items.len() == 1;
    items.retain(|realm| {
        requested
            .map_or(is_only || get_str(realm, "realm") != "master", |requested| get_str(realm, "realm") == requested)
    });
    match items.pop().filter(|_| items.is_empty()) {
        Some(realm) => Ok(realm),
        None if names.is_empty() => Err(CliError::Aborted(
            "this export contains no Keycloak realm. In a directory, the name of the realm's file must end with \
             realm.json; if it has another name, pass the file itself to --export"
                .to_owned(),
        )),
        None => Err(CliError::Usage(format!("the export has the realms {names}: choose one with --keycloak-realm"))),
    }
}

fn take_array(object: &mut Value, name: &str) -> Vec<Value> {
    match object.get_mut(name).map(Value::take) {
        Some(Value::Array(items)) => items,
        _ => Vec::new(),
    }
}

/// Reads all files of the export.
///
/// # Errors
/// When a file cannot be read or is missing, or there are no users.
pub(super) fn load(args: &ImportKeycloakArgs) -> Result<RealmExport, CliError> {
    let path = &args.export;
    let dir = if path.is_dir() {
        path.as_path()
    } else {
        path.parent().filter(|dir| !dir.as_os_str().is_empty()).unwrap_or(Path::new("."))
    };
    let listed =
        dir.read_dir().and_then(|items| items.map(|entry| Ok(entry?.path())).collect::<Result<Vec<PathBuf>, _>>());
    let files = listed.map_err(|source| CliError::File { path: dir.to_owned(), source })?;
    let mut realms = Vec::new();
    for file in if path.is_dir() {
        files.iter().filter(|file| file_name(file).ends_with("realm.json")).collect()
    } else {
        vec![path]
    } {
        match read_json(file)? {
            Value::Array(array) => realms.extend(array),
            single => realms.push(single),
        }
    }
    let mut realm = select_realm(realms, args.keycloak_realm.as_deref())?;
    let id = get_str(&realm, "realm").to_owned();
    let numbered_files = |kind: &str| -> BTreeMap<usize, &PathBuf> {
        let file_number =
            |file: &Path| file_name(file).strip_prefix(&format!("{id}-{kind}-"))?.strip_suffix(".json")?.parse().ok();
        files.iter().filter_map(|file| Some((file_number(file)?, file))).collect()
    };
    let user_files = numbered_files("users");
    let mut users = vec![(format!("{id}-realm.json"), take_array(&mut realm, "users"))];
    for file in user_files.values() {
        users.push((file_name(file), take_array(&mut read_json(file)?, "users")));
    }
    let has_users =
        users.iter().flat_map(|(_, items)| items).any(|user| get_str(user, "serviceAccountClientId").is_empty());
    let missing = (0..user_files.len())
        .find(|number| !user_files.contains_key(number))
        .or((!has_users).then_some(user_files.len()));
    if let Some(number) = missing.filter(|_| !args.incomplete) {
        return Err(CliError::Aborted(format!(
            "users are missing: {id}-users-{number}.json does not exist. Nothing was written; pass \
             --incomplete to continue without them"
        )));
    }
    let mut federated = array_field(&realm, "federatedUsers").len();
    for file in numbered_files("federated-users").values() {
        federated += array_field(&read_json(file)?, "federatedUsers").len();
    }
    Ok(RealmExport { realm, users, federated_count: federated })
}
