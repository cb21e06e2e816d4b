//! The banner that `woad dev` prints once it is serving.

use std::io::{self, Write as _};
use std::path::Path;
use std::time::Duration;

use super::data_dir::DevDataDir;
use super::env_file::EnvFile;
use super::settings::{CLIENT_ID, DevSettings};
use super::{DevError, seed};

/// The number of redirect URI paths per terminal line.
const PATHS_PER_LINE: usize = 6;

/// Quotes a path for a shell, if necessary.
fn shell_quote(path: &Path) -> String {
    let text = path.to_string_lossy();
    let is_safe = |c: char| c.is_alphanumeric() || "/._-+@%,:=".contains(c);
    if text.chars().all(is_safe) { text.into_owned() } else { format!("'{}'", text.replace('\'', r"'\''")) }
}

/// Prints the issuer, client and users, and commands to try.
pub(super) fn print(
    settings: &DevSettings,
    dir: &DevDataDir,
    socket: &Path,
    env_file: &EnvFile,
    elapsed: Duration,
) -> Result<(), DevError> {
    let issuer = settings.issuer();
    let secret = settings.secret()?;
    let DevSettings { user, password, second_user, .. } = settings;
    let leads_group = seed::LEADS;
    let team = seed::TEAM;
    let users = match second_user {
        Some(second) => format!("{user}, in the groups {team} and {leads_group}; or {second}, only in {team}"),
        None => user.clone(),
    };
    let exit_hint = if dir.is_temporary() {
        "Ctrl-C stops the server and removes all data. To keep the issuer, client and users for the next run: \
         --data DIR"
            .to_owned()
    } else {
        format!("Ctrl-C stops the server. The data is kept in {} for the next run.", shell_quote(dir.path()))
    };
    let paths: Vec<String> = seed::REDIRECT_PATHS.chunks(PATHS_PER_LINE).map(|chunk| chunk.join("  ")).collect();
    let text = format!(
        "\
Woad for development, ready in {took:.1} s. It listens only on this machine, over plain HTTP: not for production.

  issuer         {issuer}
  client id      {CLIENT_ID}
  client secret  {secret}
  sign in as     {users}
  password       {password}

Allowed redirect URIs: http://localhost or http://127.0.0.1, on any port, with these paths:
  {paths}
Add others with --redirect-uri.

Load these values as environment variables (for docker run --env-file: {plain}) and request a token:
  . {env_file}
  curl -s -u \"$OIDC_CLIENT_ID:$OIDC_CLIENT_SECRET\" -d grant_type=client_credentials \"$OIDC_ISSUER/token\"

Manage users and clients: woadctl --socket {socket} user list {realm}

Rejected requests are logged here with the reason.
{exit_hint}

",
        took = elapsed.as_secs_f64(),
        secret = secret.reveal(),
        paths = paths.join("\n  "),
        env_file = shell_quote(env_file.path()),
        plain = shell_quote(env_file.container_path()),
        socket = shell_quote(socket),
        realm = seed::REALM,
    );
    // A closed standard output must not stop the server.
    let _ = io::stdout().lock().write_all(text.as_bytes());
    Ok(())
}
