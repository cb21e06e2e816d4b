//! Demo step: the realm gets the applications, roles, policies and pending requests of a working collaboration.

use std::process::Stdio;

use reqwest::Url;
use serde_json::json;
use tokio::process::Command;
use woad_admin_api::ShellVariable;

use super::registration::submit_and_confirm;
use super::{DemoCredentials, SeededRealm};
use crate::demo::browser::Browser;
use crate::demo::cluster::DemoCluster;
use crate::demo::error::DemoError;
use crate::demo::node::DemoNode;
use crate::demo::reporter::Reporter;
use crate::demo::users::DemoUser;
use crate::demo::{oauth, user_flows, webhook_receiver};

const COMMANDS: &str = include_str!("sample_data.txt");
const CEDAR_SCHEMA: &str = "entity Entry;\n\naction read, write appliesTo { principal: User, resource: Entry };\n";
const CEDAR_POLICIES: &str = r#"@id("readers read")
permit (principal in Role::"reader", action == Action::"read", resource);

@id("editors write")
permit (principal in Role::"editor", action == Action::"write", resource);
"#;
/// The number of tokens that the transfer service requests.
const SERVICE_TOKENS: usize = 100;
/// The user name, given name, family name and notes of each pending registration request.
const APPLICANTS: [[&str; 4]; 2] = [
    ["rbianchi", "Renata", "Bianchi", "I start my doctorate in the calibration group next month."],
    ["kosei", "Kwame", "Osei", "I maintain the storage at our site and need to test transfers."],
];

pub(super) async fn run(
    cluster: &DemoCluster,
    credentials: &DemoCredentials,
    seeded: &SeededRealm,
    reporter: &Reporter,
) -> Result<(), DemoError> {
    // The console is opened on the first node, which learns other nodes' usage counts only after some minutes.
    let Some(node) = cluster.nodes.first().cloned() else { return Ok(()) };
    std::fs::write(cluster.path().join("logbook.cedarschema"), CEDAR_SCHEMA)?;
    std::fs::write(cluster.path().join("logbook.cedar"), CEDAR_POLICIES)?;
    let webhook_url = webhook_receiver::start(&cluster.ca).await?;
    let commands = COMMANDS.replace("\\\n    ", "").replace("WEBHOOK_URL", &webhook_url);
    let backups = cluster.path().join("scheduled-backups");
    std::fs::create_dir(&backups)?;
    let commands = commands.replace("BACKUP_DIR", &shlex::try_quote(&backups.to_string_lossy()).unwrap_or_default());
    for line in commands.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        reporter.print_detail(&format!("woadctl {line}"));
        run_command(cluster, &node, &credentials.realm, line).await?;
    }
    for [user_name, given, family, notes] in APPLICANTS {
        let email = format!("{user_name}@example.org");
        let applicant =
            json!({ "username": user_name, "givenname": given, "familyname": family, "email": email, "notes": notes });
        submit_and_confirm(cluster, &node, &node, &applicant, reporter).await?;
    }
    request_membership(&node, seeded).await?;
    reporter.print_result(
        "Five applications, their roles, policies and a webhook were added. Three requests await approval.",
    );
    generate_usage(&node, credentials, seeded).await?;
    reporter.print_result(&format!("{} members signed in, and daily backups are scheduled.", seeded.members.len()));
    Ok(())
}

/// Signs the members in, one of them after mistyping the password, and has the transfer service request tokens.
async fn generate_usage(node: &DemoNode, credentials: &DemoCredentials, seeded: &SeededRealm) -> Result<(), DemoError> {
    if let Some(member) = seeded.members.first() {
        let mistyped = DemoUser { name: member.name.clone(), password: "mistyped".to_owned() };
        if user_flows::open_account_page(node, &mistyped).await.is_ok() {
            return Err(DemoError::CheckFailed("a wrong password was accepted".to_owned()));
        }
    }
    for member in seeded.members.iter().chain([&seeded.alice]) {
        let (code, verifier, _) = user_flows::sign_in(node, &seeded.public_client_id, member).await?.value;
        user_flows::exchange_code(node, &seeded.public_client_id, &code, &verifier).await?;
    }
    for _ in 0..SERVICE_TOKENS {
        oauth::request_token(node, credentials).await?;
    }
    Ok(())
}

async fn run_command(cluster: &DemoCluster, node: &DemoNode, realm: &str, line: &str) -> Result<(), DemoError> {
    let mut command = Command::new(std::env::current_exe()?);
    // The user's environment may select another cluster.
    command.env_clear().env(ShellVariable::Realm.name(), realm).arg("--socket").arg(node.socket_path());
    command.args(shlex::Shlex::new(line)).current_dir(cluster.path()).stdin(Stdio::null()).kill_on_drop(true);
    let output = command.output().await?;
    if output.status.success() {
        return Ok(());
    }
    Err(DemoError::CheckFailed(format!("woadctl {line}: {}", String::from_utf8_lossy(&output.stderr).trim())))
}

/// Has Alice request a group membership.
async fn request_membership(node: &DemoNode, seeded: &SeededRealm) -> Result<(), DemoError> {
    let page = format!("{}/account/groups", node.url);
    let url = Url::parse_with_params(&page, [("group", "atlas/production")])
        .map_err(|_| DemoError::CheckFailed(format!("{page} is not a valid URL")))?;
    let mut browser = Browser::new(node, &seeded.alice);
    browser.navigate_until(url.clone(), &page).await?;
    browser.submit(&url, "notes", "I coordinate the next reprocessing campaign.").await
}
