//! The settings that an application needs: issuer, client, and a user who can sign in.

use std::io;

use serde::{Deserialize, Serialize};
use woad_http::services::{RandomSource as _, SystemRandom};
use woad_identity::clients::client::ClientSecret;
use woad_identity::users::user::UserName;

use super::data_dir::DevDataDir;
use super::{DevArgs, DevError, ports};

/// The default port: "woad" on a telephone keypad.
const DEFAULT_PORT: u16 = 9623;
/// The default user name.
const DEFAULT_USER: &str = "alice";
/// Names for the second user. The first that differs from the first user's name is used.
const SECOND_USER_NAMES: [&str; 2] = ["bob", "alice"];
pub(super) const CLIENT_ID: &str = "app";

/// The settings that are generated once and then persisted. Does not implement `Debug`, because it holds secrets.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct DevSettings {
    pub(super) port: u16,
    pub(super) user: String,
    /// The password of both users.
    pub(super) password: String,
    /// A second user with fewer permissions, if the directory was created with one.
    #[serde(rename = "second", default)]
    pub(super) second_user: Option<String>,
    /// The random bytes from which the client secret is derived.
    secret: Vec<u8>,
}

/// Returns cryptographically random bytes.
pub(super) fn random_bytes<const N: usize>() -> Result<[u8; N], DevError> {
    let mut out = [0; N];
    SystemRandom.fill(&mut out)?;
    Ok(out)
}

/// Generates a password that is easy to type: four groups of four hexadecimal digits.
fn generate_password() -> Result<String, DevError> {
    let to_number = |bytes: &[u8]| bytes.iter().fold(0, |number: u32, byte| number << 8 | u32::from(*byte));
    let parts: Vec<String> = random_bytes::<8>()?.chunks(2).map(|pair| format!("{:04x}", to_number(pair))).collect();
    Ok(parts.join("-"))
}

impl DevSettings {
    /// Loads the settings stored in the directory, or generates new ones and stores them there.
    pub(super) fn load_or_create(dir: &DevDataDir, args: &DevArgs) -> Result<Self, DevError> {
        if let Some(bytes) = dir.read_settings()? {
            let stored: Self =
                serde_json::from_slice(&bytes).map_err(|error| dir.marker_error(io::Error::other(error)))?;
            stored.ensure_matches_args(dir, args)?;
            return Ok(stored);
        }
        let user = args.user.as_deref().unwrap_or(DEFAULT_USER);
        let user =
            UserName::parse(user).map_err(|reason| DevError::InvalidUser(user.to_owned(), reason))?.as_str().to_owned();
        let new = Self {
            port: ports::choose(args.port.unwrap_or(DEFAULT_PORT))?,
            second_user: SECOND_USER_NAMES
                .into_iter()
                .find(|name| !name.eq_ignore_ascii_case(&user))
                .map(str::to_owned),
            user,
            password: generate_password()?,
            secret: random_bytes::<64>()?.into(),
        };
        let bytes = serde_json::to_vec(&new).map_err(|error| dir.marker_error(io::Error::other(error)))?;
        dir.write_settings(&bytes)?;
        Ok(new)
    }

    /// Checks the arguments against the stored settings. The issuer and the user are in the store and can no longer
    /// change.
    fn ensure_matches_args(&self, dir: &DevDataDir, args: &DevArgs) -> Result<(), DevError> {
        let port = args.port.filter(|port| *port != 0 && *port != self.port);
        let port = port.map(|requested| ("port", requested.to_string(), self.port.to_string()));
        let user = args.user.clone().filter(|user| *user != self.user);
        let user = user.map(|requested| ("user", requested, self.user.clone()));
        match port.or(user) {
            None => Ok(()),
            Some((option, requested, stored)) => {
                Err(DevError::OptionConflict { option, requested, stored, path: dir.path().to_owned() })
            }
        }
    }

    /// Returns the client secret.
    pub(super) fn secret(&self) -> Result<ClientSecret, DevError> {
        let bytes = self.secret.as_slice().try_into().map_err(|_| DevError::CorruptSecret)?;
        Ok(ClientSecret::from_random(bytes))
    }

    /// Returns the host name with the port, as in a `Host` header.
    pub(super) fn host(&self, name: &str) -> String {
        if self.port == 80 { name.to_owned() } else { format!("{name}:{}", self.port) }
    }

    /// Returns the issuer. It is plain HTTP on `localhost`, which libraries accept without an override and browsers
    /// trust like HTTPS.
    pub(super) fn issuer(&self) -> String {
        format!("http://{}", self.host("localhost"))
    }
}
