//! The banner that `woad dev` prints once it is serving.

use std::io::{self, Write as _};
use std::path::Path;
use std::time::Duration;

use super::application::{Application, CLIENT};
use super::env_file::EnvFile;
use super::folder::Folder;
use super::{DevError, seed};

/// The number of redirect URI paths per terminal line.
const PATHS_A_LINE: usize = 6;

/// Quotes a path for a shell, if necessary.
fn word(path: &Path) -> String {
    let text = path.to_string_lossy();
    let plain = |c: char| c.is_alphanumeric() || "/._-+@%,:=".contains(c);
    if text.chars().all(plain) { text.into_owned() } else { format!("'{}'", text.replace('\'', r"'\''")) }
}

/// Prints the issuer, client and users, and commands to try.
pub(super) fn show(
    application: &Application,
    folder: &Folder,
    socket: &Path,
    env_file: &EnvFile,
    took: Duration,
) -> Result<(), DevError> {
    let (issuer, secret) = (application.issuer(), application.secret()?);
    let Application { user, password, second, .. } = application;
    let (all, some) = (seed::LEADS, seed::TEAM);
    let people = match second {
        Some(second) => format!("{user}, in the groups {some} and {all}; or {second}, only in {some}"),
        None => user.clone(),
    };
    let end = if folder.is_temporary() {
        "Ctrl-C stops the server and removes all data. To keep the issuer, client and users for the next run: \
         --data DIR"
            .to_owned()
    } else {
        format!("Ctrl-C stops the server. The data is kept in {} for the next run.", word(folder.path()))
    };
    let paths: Vec<String> = seed::REDIRECT_PATHS.chunks(PATHS_A_LINE).map(|some| some.join("  ")).collect();
    let text = format!(
        "\
Woad for development, ready in {took:.1} s. It answers on this machine alone, over plain HTTP: never use it as a server.

  issuer         {issuer}
  client id      {CLIENT}
  client secret  {secret}
  sign in as     {people}
  password       {password}

The application may have people sent back to http://localhost or http://127.0.0.1, any port, at
  {paths}
and to what --redirect-uri names.

The same as variables (for docker run --env-file: {plain}), and a first token:
  . {env_file}
  curl -s -u \"$OIDC_CLIENT_ID:$OIDC_CLIENT_SECRET\" -d grant_type=client_credentials \"$OIDC_ISSUER/token\"

More people and clients: woadctl --socket {socket} user list {realm}

When a request is refused, this terminal says why.
{end}

",
        took = took.as_secs_f64(),
        secret = secret.reveal(),
        paths = paths.join("\n  "),
        env_file = word(env_file.path()),
        plain = word(env_file.plain()),
        socket = word(socket),
        realm = seed::REALM,
    );
    // A closed standard output must not stop the server.
    let _ = io::stdout().lock().write_all(text.as_bytes());
    Ok(())
}
