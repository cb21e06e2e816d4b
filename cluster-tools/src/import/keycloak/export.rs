//! Reads the files of a Keycloak export. Keycloak writes users to separate files, and the realm file looks complete
//! without them.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::BufReader;
use std::path::{Path, PathBuf};

use serde_json::Value;

use super::{KeycloakArgs, list, text};
use crate::failure::Failure;

/// A realm with its users, from whichever files they are in.
pub(super) struct Export {
    pub(super) realm: Value,
    /// The users, grouped by the name of their file.
    pub(super) users: Vec<(String, Vec<Value>)>,
    /// The number of federated users: users who are stored in a directory, and for whom Keycloak keeps only additional
    /// data.
    pub(super) federated: usize,
}

fn read(path: &Path) -> Result<Value, Failure> {
    let failed = |source| Failure::File { path: path.to_owned(), source };
    let file = BufReader::new(woad_text_file::Utf8::new(File::open(path).map_err(failed)?));
    // The parser's error would quote the file's content.
    let broken = |error: serde_json::Error| {
        failed(std::io::Error::other(format!("is not valid JSON (line {}, column {})", error.line(), error.column())))
    };
    serde_json::from_reader(file).map_err(broken)
}

fn name(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

/// Selects the realm to import. Keycloak's `master` realm is selected only if it is requested or is the only realm.
fn choose(mut all: Vec<Value>, named: Option<&str>) -> Result<Value, Failure> {
    all.retain(|realm| !text(realm, "realm").is_empty());
    let names = all.iter().map(|realm| text(realm, "realm")).collect::<Vec<_>>().join(", ");
    let is_alone = all.len() == 1;
    all.retain(|realm| {
        named.map_or(is_alone || text(realm, "realm") != "master", |named| text(realm, "realm") == named)
    });
    match all.pop().filter(|_| all.is_empty()) {
        Some(realm) => Ok(realm),
        None if names.is_empty() => Err(Failure::Stopped("this export contains no Keycloak realm".to_owned())),
        None => Err(Failure::Usage(format!("the export has the realms {names}: choose one with --keycloak-realm"))),
    }
}

fn take(from: &mut Value, name: &str) -> Vec<Value> {
    match from.get_mut(name).map(Value::take) {
        Some(Value::Array(all)) => all,
        _ => Vec::new(),
    }
}

/// Reads all files of the export.
///
/// # Errors
/// When a file can't be read or is missing, or there are no users.
pub(super) fn open(args: &KeycloakArgs) -> Result<Export, Failure> {
    let path = &args.export;
    let folder = if path.is_dir() {
        path.as_path()
    } else {
        path.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."))
    };
    let listed =
        folder.read_dir().and_then(|all| all.map(|entry| Ok(entry?.path())).collect::<Result<Vec<PathBuf>, _>>());
    let files = listed.map_err(|source| Failure::File { path: folder.to_owned(), source })?;
    let mut realms = Vec::new();
    for file in if path.is_dir() {
        files.iter().filter(|file| name(file).ends_with("-realm.json")).collect()
    } else {
        vec![path]
    } {
        match read(file)? {
            Value::Array(several) => realms.extend(several),
            one => realms.push(one),
        }
    }
    let mut realm = choose(realms, args.keycloak_realm.as_deref())?;
    let id = text(&realm, "realm").to_owned();
    let numbered = |kind: &str| -> BTreeMap<usize, &PathBuf> {
        let number =
            |file: &Path| name(file).strip_prefix(&format!("{id}-{kind}-"))?.strip_suffix(".json")?.parse().ok();
        files.iter().filter_map(|file| Some((number(file)?, file))).collect()
    };
    let (parts, mut users) = (numbered("users"), vec![(format!("{id}-realm.json"), take(&mut realm, "users"))]);
    for file in parts.values() {
        users.push((name(file), take(&mut read(file)?, "users")));
    }
    let has_people = users.iter().flat_map(|(_, all)| all).any(|user| text(user, "serviceAccountClientId").is_empty());
    let missing = (0..parts.len()).find(|number| !parts.contains_key(number)).or((!has_people).then_some(parts.len()));
    if let Some(number) = missing.filter(|_| !args.incomplete) {
        return Err(Failure::Stopped(format!(
            "users are missing: {id}-users-{number}.json does not exist. Nothing was written; pass \
             --incomplete to continue without them"
        )));
    }
    let mut federated = list(&realm, "federatedUsers").len();
    for file in numbered("federated-users").values() {
        federated += list(&read(file)?, "federatedUsers").len();
    }
    Ok(Export { realm, users, federated })
}
