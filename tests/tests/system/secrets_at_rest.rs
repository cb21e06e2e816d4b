use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};
use base64::Engine as _;
use base64::engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD};
use regex::bytes::{Regex, RegexBuilder};
use serde_json::{Value, json};
use woad_tests::{Browser, ClientType, Cluster, ClusterSetup, Realm, TestApplication, TestUser, TokenSet, eventually};

/// Collects every file under a directory, with its content.
pub(crate) fn collect_files(dir: &Path, files: &mut Vec<(PathBuf, Vec<u8>)>) -> Result<()> {
    for entry in fs::read_dir(dir)? {
        let path = entry?.path();
        let kind = fs::symlink_metadata(&path)?.file_type();
        if kind.is_dir() {
            collect_files(&path, files)?;
        } else if kind.is_file() {
            let content = fs::read(&path)?;
            files.push((path, content));
        }
    }
    Ok(())
}

/// The prefixes of every PKCS #8 private key of these types (RFC 5208, RFC 5480, RFC 8017): the algorithm identifier,
/// followed by the start of the key itself. Public keys have only the identifier.
const PRIVATE_KEY_MARKERS: [&[u8]; 3] = [
    b"\x2a\x86\x48\xce\x3d\x03\x01\x07\x04\x6d\x30\x6b\x02\x01\x01\x04\x20",
    b"\x2a\x86\x48\x86\xf7\x0d\x01\x01\x01\x05\x00\x04\x82",
    b"PRIVATE KEY-----",
];

/// Builds a regular expression that matches any of these byte strings.
fn build_matcher<'a>(markers: impl IntoIterator<Item = &'a [u8]>) -> Result<Regex> {
    let escape_hex = |marker: &[u8]| marker.iter().map(|byte| format!("\\x{byte:02x}")).collect::<Vec<_>>().concat();
    let alternatives: Vec<String> = markers.into_iter().map(escape_hex).collect();
    Ok(RegexBuilder::new(&format!("(?-u){}", alternatives.join("|"))).size_limit(64 << 20).build()?)
}

/// Returns the encodings in which a secret could be stored.
fn secret_encodings(secret: &str) -> Vec<Vec<u8>> {
    let mut encodings = vec![secret.as_bytes().to_vec()];
    encodings.extend([STANDARD.encode(secret), URL_SAFE_NO_PAD.encode(secret)].map(String::into_bytes));
    encodings.extend(URL_SAFE_NO_PAD.decode(secret).ok().filter(|raw| raw.len() >= 16));
    encodings
}

/// Signs users in and registers their passwords, sessions, codes and refresh tokens as secrets of the test. Returns the
/// signed tokens.
async fn sign_users_in(cluster: &Cluster, realm: &Realm) -> Result<Vec<String>> {
    let mut signed = Vec::new();
    for (number, kind) in [ClientType::Confidential, ClientType::Public].into_iter().enumerate() {
        let admin = &cluster.node(number)?.admin;
        let user = TestUser::create(admin, realm, &format!("user-{number}")).await?;
        let application = TestApplication::register(admin, realm, &format!("application-{number}"), kind).await?;
        let mut browser = Browser::new(&cluster.endpoints(), &realm.issuer);
        let code = application.obtain_code(&mut browser, &user, "openid profile offline_access").await?;
        let first = TokenSet::from_response(application.redeem_code(&cluster.node(2)?.https, &code).await?)?;
        let second =
            TokenSet::from_response(application.refresh(&cluster.node(1)?.https, &first.refresh_token).await?)?;
        let session = browser.cookie("__Host-woad");
        ensure!(!session.is_empty() && !second.refresh_token.is_empty(), "no session or no refresh token");
        let secrets = [
            user.password.as_str(),
            &application.client.secret,
            session,
            &code,
            &first.refresh_token,
            &second.refresh_token,
        ];
        for secret in secrets {
            cluster.register_secret(secret);
            // The last part of a token is the secret; the parts before it only identify the token.
            cluster.register_secret(secret.rsplit('.').next().unwrap_or_default());
        }
        signed.extend(
            [first.access_token, first.id_token, second.access_token, second.id_token]
                .into_iter()
                .filter(|token| !token.is_empty()),
        );
    }
    Ok(signed)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn data_directory_holds_no_plaintext_secret_password_token_session_or_signing_key() -> Result<()> {
    let cluster = Cluster::start(ClusterSetup { snapshot_bytes: Some(64 * 1024), ..ClusterSetup::default() }).await?;
    let realm = cluster.create_realm(0, json!({})).await?;
    let mut issued = Vec::new();
    let mut last = None;
    for number in 0..40 {
        let node = &cluster.nodes[number % 3];
        let client = cluster.create_client(number % 3, &realm, &format!("client-{number}")).await?;
        let token = node.https.obtain_token(&client).await?;
        node.https.revoke(&client, &token).await?.expect_status(200)?;
        let path = format!("{}/rotate-secret", realm.client_path(&client.id));
        let rotated = node.admin.post_empty(&path).await?.expect_status(200)?.json()?;
        cluster.register_secret(rotated.get("client_secret").and_then(Value::as_str).context("no secret")?);
        issued.push(token);
        last = Some(client.id);
    }
    issued.extend(sign_users_in(&cluster, &realm).await?);
    let id = last.context("no client")?;
    cluster.create_join_token(1).await?;
    for node in &cluster.nodes {
        let has_snapshot = async || node.status_number("snapshot").await.ok().filter(|index| *index > 0);
        eventually("a snapshot is built", std::time::Duration::from_secs(20), has_snapshot).await?;
    }

    let encodings: Vec<Vec<u8>> = cluster.secrets().iter().flat_map(|secret| secret_encodings(secret)).collect();
    let secret = build_matcher(encodings.iter().map(Vec::as_slice))?;
    let signature = build_matcher(issued.iter().filter_map(|token| token.rsplit('.').next()).map(str::as_bytes))?;
    let private_key = build_matcher(PRIVATE_KEY_MARKERS)?;
    let id_matcher = build_matcher([id.as_bytes()])?;
    for node in &cluster.nodes {
        // The node is running: a snapshot or a compaction may remove a file between listing and reading.
        let read = async || {
            let mut all_files = Vec::new();
            collect_files(&node.data_dir(), &mut all_files).ok().map(|()| all_files)
        };
        let (all_files, _) = eventually("all files are read", std::time::Duration::from_secs(20), read).await?;
        let number = node.index + 1;
        let mut occurrences = Vec::new();
        for (path, content) in &all_files {
            let name = path.strip_prefix(node.data_dir())?.display().to_string();
            for (kind, matcher) in
                [("secret", &secret), ("token", &signature), ("key", &private_key), ("id", &id_matcher)]
            {
                if matcher.is_match(content) {
                    occurrences.push((kind, name.split('/').next().unwrap_or_default().to_owned()));
                }
            }
        }
        // Finding what must be there proves that the search works.
        for expected in [("secret", "cluster.key"), ("key", "peer"), ("id", "db")] {
            let is_present = occurrences.iter().any(|(kind, location)| (*kind, location.as_str()) == expected);
            ensure!(is_present, "node {number}: the search did not find {expected:?}, so it does not work");
        }
        let allowed = [("secret", "cluster.key"), ("key", "peer")];
        let leak =
            occurrences.iter().find(|(kind, location)| *kind != "id" && !allowed.contains(&(*kind, location.as_str())));
        ensure!(leak.is_none(), "the data directory of node {number} contains in plain text: {leak:?}");
    }
    cluster.finish().await
}
