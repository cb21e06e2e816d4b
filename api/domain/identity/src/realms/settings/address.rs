//! Parses the backup target: a directory or an S3 bucket. The target is stored, kept in the settings history and shown
//! to every operator. A target that contains a secret is therefore rejected, and no error echoes the input.

use url::Url;

use crate::text;

/// Maximum length of a target in bytes. S3 allows names of 1,024 bytes, and the names of the backups under the target
/// need part of that.
pub(super) const MAX_ADDRESS: usize = 512;

const WANTED: &str = "the full path of a directory, such as /srv/backup, or s3://bucket/prefix";
const SECRET: &str =
    "without user, password and key: put them in a file on every node and specify that file in backup.credentials_file";
const PATH: &str = "a full path, such as /srv/backup, without .. and at most 512 bytes long";
const SHARE: &str = "a directory that is mounted on every node, not the address of a network share";
const BUCKET: &str = "s3://bucket/prefix, using only letters, digits, dots, hyphens and underscores";

/// Returns the target in canonical form, or a description of the expected form.
pub(super) fn parse(given: &str) -> Result<String, &'static str> {
    let given = text::trimmed(given);
    // `user:password@host` may come without a scheme, and a query may hold keys.
    if given.contains(':') && given.contains('@') || given.contains("://") && given.contains(['?', '#']) {
        return Err(SECRET);
    }
    match given.split_once("://") {
        None if given.starts_with("//") => Err(SHARE),
        None if given.starts_with('/') => path(given),
        Some((scheme, rest)) if scheme.eq_ignore_ascii_case("s3") => bucket(rest),
        Some((scheme, _)) if scheme.eq_ignore_ascii_case("file") => {
            let folder = Url::parse(given).ok().and_then(|url| url.to_file_path().ok());
            path(folder.as_ref().and_then(|folder| folder.to_str()).ok_or(WANTED)?)
        }
        _ => Err(WANTED),
    }
}

/// Normalises an absolute path by removing repeated slashes, a trailing slash and `.` segments.
pub(super) fn path(given: &str) -> Result<String, &'static str> {
    let given = text::trimmed(given);
    let parts: Vec<&str> = given.split('/').filter(|part| !matches!(*part, "" | ".")).collect();
    let is_sound = text::check(given, 1, MAX_ADDRESS).is_ok() && given.len() <= MAX_ADDRESS;
    if !given.starts_with('/') || parts.is_empty() || parts.contains(&"..") || !is_sound {
        return Err(PATH);
    }
    Ok(format!("/{}", parts.join("/")))
}

fn bucket(rest: &str) -> Result<String, &'static str> {
    let parts: Vec<&str> = rest.split('/').filter(|part| !part.is_empty()).collect();
    let is_plain = |part: &&str| {
        !matches!(*part, "." | "..") && part.chars().all(|c| c.is_ascii_alphanumeric() || matches!(c, '.' | '-' | '_'))
    };
    // Amazon's limits on the length of a bucket name. The server validates the rest, because other providers allow
    // capitals.
    let has_bucket = !rest.starts_with('/') && parts.first().is_some_and(|name| (3..=63).contains(&name.len()));
    if !has_bucket || !parts.iter().all(is_plain) || rest.len() > MAX_ADDRESS {
        return Err(BUCKET);
    }
    Ok(format!("s3://{}", parts.join("/")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_place_has_one_address() {
        for (given, expected) in [
            ("/srv/backup", "/srv/backup"),
            (" /srv//backup/./woad/ \n", "/srv/backup/woad"),
            ("file:///srv/a%20b/", "/srv/a b"),
            ("FILE:///srv/backup", "/srv/backup"),
            ("/srv/Zoë@site", "/srv/Zoë@site"),
            ("s3://bucket", "s3://bucket"),
            ("S3://Bucket//woad/main/", "s3://Bucket/woad/main"),
        ] {
            assert_eq!(parse(given).as_deref(), Ok(expected), "{given}");
            assert_eq!(parse(expected).as_deref(), Ok(expected));
        }
    }

    #[test]
    fn what_is_no_place_is_refused_by_its_cause() {
        let long = format!("/{}", "a".repeat(MAX_ADDRESS));
        let long_bucket = format!("s3://bucket/{}", "a".repeat(MAX_ADDRESS));
        for (given, why) in [
            ("", WANTED),
            ("backup", WANTED),
            ("./backup", WANTED),
            ("~/backup", WANTED),
            ("https://s3.example.org/bucket", WANTED),
            ("nas:/export/woad", WANTED),
            ("file://nas/export", WANTED),
            ("/", PATH),
            ("/srv/../etc", PATH),
            ("/srv/a\0b", PATH),
            ("/srv/a\nb", PATH),
            (&long, PATH),
            ("//nas/share", SHARE),
            ("s3://", BUCKET),
            ("s3:///prefix", BUCKET),
            ("s3://ab/prefix", BUCKET),
            ("s3://bucket/../other", BUCKET),
            ("s3://bucket/a b", BUCKET),
            ("s3://AKIA%3As3cret%40bucket/a", BUCKET),
            (&long_bucket, BUCKET),
            ("s3://AKIA:s3cret@bucket/woad", SECRET),
            ("s3://AKIA:s3/cr/et@bucket/woad", SECRET),
            ("s3://AKIA@bucket/woad", SECRET),
            ("s3://bucket/woad?secret_access_key=s3cret", SECRET),
            ("s3://bucket/woad#s3cret", SECRET),
            ("https://me:s3cret@minio.example.org/bucket", SECRET),
            ("me:s3cret@nas:/export", SECRET),
            ("//me:s3cret@nas/share", SECRET),
        ] {
            assert_eq!(parse(given), Err(why), "{given}");
        }
    }
}
