# The import of a list of users.
import-title = Import users
import-lead = Upload or paste a list. You see a preview before anything changes.
import-file = CSV file
import-limit = Up to { $users } users and { $size } KiB, separated by commas, semicolons or tabs.
import-paste = Pasted list
import-paste-hint = Instead of uploading a file, paste cells from a spreadsheet, including the header row.
import-dates = Date format
import-dates-detect = Detect automatically
import-dates-dmy = Day first (31/12/2027)
import-dates-mdy = Month first (12/31/2027)
import-columns = Columns
import-columns-hint = The first row names the columns. Only user_name or email is required, and groups must already exist. Exports from Entra ID, Microsoft 365, Google Workspace, Okta and PowerShell also work.
import-example = Example
import-preview = Preview
import-preview-again = If you import the list again
import-preview-lead = Check the rows before you import them. Skipped rows are listed first.
import-line = Line
import-user = User
import-action = Action
import-create = Create
import-join = Add to groups
import-unchanged = No change
import-skip = Skip
import-exists = Existing user; profile, expiry date and current memberships are kept
import-groups = Groups: { $groups }
import-send-links = Email new users a password link
import-edit = Edit list
import-submit =
    { $count ->
        [one] Import { $number } user
       *[other] Import { $number } users
    }
import-done =
    { $count ->
        [one] { $number } user was imported.
       *[other] { $number } users were imported.
    }
import-emailed = Password links sent: { $count }.
import-not-emailed = Not sent (no address, inactive account or full email queue): { $count }.
import-paused = The time limit was reached. Import again to continue.
import-incomplete = Some rows were skipped. You can edit the list and import it again.
import-empty = Choose a file or paste a list with at least one user.
import-both = Use either a file or a pasted list, not both.
import-too-large = The list exceeds { $users } users or { $size } KiB. Split it, or use woadctl import file.
import-workbook = This is a workbook. Save the sheet as CSV, or paste its cells.
import-encoding = Some characters can't be read. Save the file as UTF-8.
import-no-header = The first row must name the columns, including user_name or email.
import-duplicate-column = The column “{ $column }” repeats an earlier one. Remove one of them.
import-operator-column = The column “{ $column }” can't be imported here. Remove it, or use woadctl import file.
import-stray-quote = Cell { $cell } has an unmatched quotation mark.
import-too-many-cells = The row has more cells than the header.
import-no-user-name = The username is missing.
import-invalid-date = The date “{ $date }” is invalid or ambiguous. Write it as 2027-12-31, or select a date format.
import-invalid-value = The value of “{ $column }” is invalid.
import-repeated-name = Line { $line } has the same username.
import-repeated-email = Line { $line } has the same email address.
import-unknown-group = The group “{ $group }” does not exist.
import-past-membership = The membership would end in the past.
import-different-email = An existing user has this username, but a different email address.
import-different-status = The row is suspended or expired, but the existing user is active.
import-denied = You don't have permission to make this change.
import-rejected = Rejected: { $reason }
import-unused-columns = These columns will not be imported: { $columns }.
import-no-status = The list has no status column, so closed accounts will be imported as active.
import-unknown-status-column = The column “{ $column }” may state which accounts are closed. Rename it to active, suspended or end_time, or remove it if it means something else.
import-invalid-status = Cell { $cell } must have a status, such as true, false, active or suspended.
import-too-wide = The list has too many columns. Remove those that you do not need.
