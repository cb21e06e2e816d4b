//! `woadctl login`, `logout` and `whoami`.

use clap::Args;
use serde_json::json;
use woad_admin_api::login::LoginView;

use crate::admin::login::{LoginFile, LoginServer, LoginTransport, OAuthClient, SavedLogin, not_signed_in_error};
use crate::connection::ConnectionArgs;
use crate::error::CliError;
use crate::output::{OutputFormat, print_note};
use crate::table::render_key_values;

const DEFAULT_CLIENT_ID: &str = "woadctl";
const FIELDS: [(&str, &str); 5] =
    [("URL", "url"), ("realm", "realm"), ("user", "user_name"), ("user ID", "user"), ("roles", "roles")];

#[derive(Args)]
pub(crate) struct LoginArgs {
    /// ID of the client to sign in with. Default: woadctl or, without --url, the client of the saved login.
    #[arg(long, value_name = "ID")]
    client: Option<String>,
}

/// Returns the server at `--url`, or else that of the previous login.
fn choose_server(
    connection: &ConnectionArgs,
    args: LoginArgs,
    previous: Option<SavedLogin>,
) -> Result<LoginServer, CliError> {
    let mut server = match (&connection.url, previous) {
        (Some(url), _) => LoginServer {
            url: url.clone(),
            ca_file: connection.ca_file.as_deref().map(std::path::absolute).transpose().map_err(CliError::Io)?,
            client_id: DEFAULT_CLIENT_ID.to_owned(),
        },
        (None, Some(previous)) => previous.server,
        (None, None) => return Err(CliError::Usage("specify the realm's URL with --url https://HOST".to_owned())),
    };
    if let Some(client) = args.client {
        server.client_id = client;
    }
    Ok(server)
}

/// Signs in by the device flow. The previous login is replaced and revoked only if the new one works.
pub(crate) async fn login(connection: &ConnectionArgs, output: OutputFormat, args: LoginArgs) -> Result<(), CliError> {
    let file = LoginFile::locate()?;
    let server = choose_server(connection, args, file.load()?)?;
    let oauth = OAuthClient::new(&server)?;
    let codes = oauth.begin_device_flow().await?;
    let prompt =
        format!("open {} and check that it shows the code {}", codes.verification_uri_complete, codes.user_code);
    print_note(&prompt.replace(char::is_control, " "));
    let tokens = oauth.wait_for_approval(&codes).await?;
    let identity = match oauth.identify(&tokens).await {
        Ok(identity) => identity,
        Err(error) => {
            // The tokens are never saved, so a failure to revoke them is harmless.
            let _ = oauth.revoke(&tokens).await;
            return Err(error);
        }
    };
    let login = SavedLogin { server, realm: identity.realm.clone(), user: identity.user.clone(), tokens };
    let previous = {
        let _lock = file.lock().await?;
        let previous = file.load()?;
        file.save(&login)?;
        previous
    };
    if let Some(previous) = previous
        && let Err(error) = revoke(&previous).await
    {
        print_note(&format!("the previous login could not be revoked: {error}"));
    }
    print_identity(connection, output, &login.server.url, &identity)
}

async fn revoke(login: &SavedLogin) -> Result<(), CliError> {
    let oauth = OAuthClient::new(&login.server)?;
    oauth.revoke(&login.tokens).await
}

/// Revokes the saved login. It is deleted even if the realm cannot be reached.
pub(crate) async fn logout(output: OutputFormat) -> Result<(), CliError> {
    let file = LoginFile::locate()?;
    let _lock = file.lock().await?;
    if let Some(login) = file.load()? {
        file.delete()?;
        revoke(&login).await.map_err(|error| {
            CliError::Aborted(format!(
                "the login was deleted, but not revoked ({error}); remove its access at {}/account/applications",
                login.server.url.trim_end_matches('/')
            ))
        })?;
    }
    output.print(&json!({ "done": "signed out" }), |_| "signed out\n".to_owned())
}

pub(crate) async fn whoami(connection: &ConnectionArgs, output: OutputFormat) -> Result<(), CliError> {
    let transport = LoginTransport::open(LoginFile::locate()?)?.ok_or_else(not_signed_in_error)?;
    let identity = transport.identify().await?;
    print_identity(connection, output, transport.url(), &identity)
}

fn print_identity(
    connection: &ConnectionArgs,
    output: OutputFormat,
    url: &str,
    identity: &LoginView,
) -> Result<(), CliError> {
    if !connection.prefers_login {
        print_note("commands do not use this login while --socket or WOAD_OPERATIONS_SOCKET is set");
    }
    let LoginView { realm, user, user_name, roles } = identity;
    let fields = json!({ "url": url, "realm": realm, "user": user, "user_name": user_name, "roles": roles });
    output.print(&fields, |fields| render_key_values(fields, &FIELDS))
}
