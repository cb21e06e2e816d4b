//! The settings that an application needs: issuer, client, and a user who can sign in.

use std::io;

use serde::{Deserialize, Serialize};
use woad_http::services::{Random as _, SystemRandom};
use woad_identity::client::ClientSecret;
use woad_identity::user::UserName;

use super::folder::Folder;
use super::{DevArgs, DevError, ports};

/// The default port: "woad" on a telephone keypad.
const PORT: u16 = 9623;
/// The default user name.
const USER: &str = "alice";
/// Names for the second user. The first that differs from the first user's name is used.
const SECOND: [&str; 2] = ["bob", "alice"];
pub(super) const CLIENT: &str = "app";

/// The settings that are generated once and then persisted. Does not implement `Debug`, because it holds secrets.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Application {
    pub(super) port: u16,
    pub(super) user: String,
    /// The password of both users.
    pub(super) password: String,
    /// A second user with fewer permissions, if the directory was created with one.
    #[serde(default)]
    pub(super) second: Option<String>,
    /// The random bytes from which the client secret is derived.
    secret: Vec<u8>,
}

/// Returns cryptographically random bytes.
pub(super) fn random<const N: usize>() -> Result<[u8; N], DevError> {
    let mut out = [0; N];
    SystemRandom.fill(&mut out)?;
    Ok(out)
}

/// Generates a password that is easy to type: four groups of four hexadecimal digits.
fn password() -> Result<String, DevError> {
    let four = |bytes: &[u8]| bytes.iter().fold(0, |number: u32, byte| number << 8 | u32::from(*byte));
    let parts: Vec<String> = random::<8>()?.chunks(2).map(|two| format!("{:04x}", four(two))).collect();
    Ok(parts.join("-"))
}

impl Application {
    /// Loads the settings stored in the directory, or generates new ones and stores them there.
    pub(super) fn of(folder: &Folder, args: &DevArgs) -> Result<Self, DevError> {
        if let Some(bytes) = folder.kept()? {
            let kept: Self = serde_json::from_slice(&bytes).map_err(|error| folder.failed(io::Error::other(error)))?;
            kept.agrees(folder, args)?;
            return Ok(kept);
        }
        let user = args.user.as_deref().unwrap_or(USER);
        let user = UserName::parse(user).map_err(|why| DevError::User(user.to_owned(), why))?.as_str().to_owned();
        let new = Self {
            port: ports::choose(args.port.unwrap_or(PORT))?,
            second: SECOND.into_iter().find(|name| !name.eq_ignore_ascii_case(&user)).map(str::to_owned),
            user,
            password: password()?,
            secret: random::<64>()?.into(),
        };
        let bytes = serde_json::to_vec(&new).map_err(|error| folder.failed(io::Error::other(error)))?;
        folder.keep(&bytes)?;
        Ok(new)
    }

    /// Checks the arguments against the stored settings. The issuer and the user are in the store and can no longer
    /// change.
    fn agrees(&self, folder: &Folder, args: &DevArgs) -> Result<(), DevError> {
        let port = args.port.filter(|port| *port != 0 && *port != self.port);
        let port = port.map(|asked| ("port", asked.to_string(), self.port.to_string()));
        let user = args.user.clone().filter(|user| *user != self.user);
        let user = user.map(|asked| ("user", asked, self.user.clone()));
        match port.or(user) {
            None => Ok(()),
            Some((option, asked, kept)) => Err(DevError::Kept { option, asked, kept, path: folder.path().to_owned() }),
        }
    }

    /// Returns the client secret.
    pub(super) fn secret(&self) -> Result<ClientSecret, DevError> {
        let bytes = self.secret.as_slice().try_into().map_err(|_| DevError::Secret)?;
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
