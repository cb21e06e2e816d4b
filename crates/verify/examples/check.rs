//! Prints whether the token in `AUTHORIZATION` may read `/data/run3`.

use std::env::var;
use std::io::Write as _;

use woad_verify::{Request, Settings, Verifier, WLCG_ANY_AUDIENCE};

#[tokio::main]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let _ = rustls::crypto::aws_lc_rs::default_provider().install_default();
    let mut settings =
        Settings::new(&var("ISSUER")?, "https://storage.example.org", &var("CLIENT_ID")?, &var("CLIENT_SECRET")?);
    // Omit this line to accept only tokens that were requested for this service.
    settings.audiences.push(WLCG_ANY_AUDIENCE.to_owned());
    let verifier = Verifier::new(settings, reqwest::Client::new());
    verifier.refresh().await?;
    let token = verifier.check(&Request { authorization: &var("AUTHORIZATION")?, ..Request::default() })?;
    Ok(writeln!(std::io::stdout(), "{}", token.allows("storage.read", "/data/run3"))?)
}
