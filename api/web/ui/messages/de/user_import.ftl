# The import of a list of users.
import-title = Benutzer importieren
import-lead = Laden Sie eine Liste hoch oder fügen Sie sie ein. Vor jeder Änderung sehen Sie eine Vorschau.
import-file = CSV-Datei
import-limit = Bis zu { $users } Benutzer und { $size } KiB, getrennt durch Kommas, Semikolons oder Tabulatoren.
import-paste = Eingefügte Liste
import-paste-hint = Statt einer Datei können Sie Zellen aus einer Tabelle samt Kopfzeile einfügen.
import-dates = Datumsformat
import-dates-detect = Automatisch erkennen
import-dates-dmy = Tag zuerst (31/12/2027)
import-dates-mdy = Monat zuerst (12/31/2027)
import-columns = Spalten
import-columns-hint = Die erste Zeile benennt die Spalten. Nur user_name oder email ist erforderlich, und Gruppen müssen bereits existieren. Exporte aus Entra ID, Microsoft 365, Google Workspace, Okta und PowerShell funktionieren ebenfalls.
import-example = Beispiel
import-preview = Vorschau
import-preview-again = Bei erneutem Import der Liste
import-preview-lead = Prüfen Sie die Zeilen vor dem Import. Übersprungene Zeilen stehen zuerst.
import-line = Zeile
import-user = Benutzer
import-action = Aktion
import-create = Anlegen
import-join = Zu Gruppen hinzufügen
import-unchanged = Keine Änderung
import-skip = Überspringen
import-exists = Bereits vorhanden; Profil, Ablaufdatum und bestehende Mitgliedschaften bleiben
import-groups = Gruppen: { $groups }
import-send-links = Neuen Benutzern einen Passwort-Link senden
import-edit = Liste bearbeiten
import-submit =
    { $count ->
        [one] { $number } Benutzer importieren
       *[other] { $number } Benutzer importieren
    }
import-done =
    { $count ->
        [one] { $number } Benutzer wurde importiert.
       *[other] { $number } Benutzer wurden importiert.
    }
import-emailed = Gesendete Passwort-Links: { $count }.
import-not-emailed = Nicht gesendet (keine Adresse, inaktives Konto oder volle Warteschlange): { $count }.
import-paused = Das Zeitlimit wurde erreicht. Importieren Sie erneut, um fortzufahren.
import-incomplete = Einige Zeilen wurden übersprungen. Sie können die Liste bearbeiten und erneut importieren.
import-empty = Wählen Sie eine Datei oder fügen Sie eine Liste mit mindestens einem Benutzer ein.
import-both = Verwenden Sie entweder eine Datei oder eine eingefügte Liste.
import-too-large = Die Liste überschreitet { $users } Benutzer oder { $size } KiB. Teilen Sie sie auf oder verwenden Sie woadctl import file.
import-workbook = Dies ist eine Arbeitsmappe. Speichern Sie das Blatt als CSV oder fügen Sie die Zellen ein.
import-encoding = Einige Zeichen sind nicht lesbar. Speichern Sie die Datei als UTF-8.
import-no-header = Die erste Zeile muss die Spalten benennen, darunter user_name oder email.
import-duplicate-column = Die Spalte „{ $column }“ wiederholt eine frühere. Entfernen Sie eine davon.
import-operator-column = Die Spalte „{ $column }“ lässt sich hier nicht importieren. Entfernen Sie sie oder verwenden Sie woadctl import file.
import-stray-quote = Zelle { $cell } enthält ein einzelnes Anführungszeichen.
import-too-many-cells = Die Zeile hat mehr Zellen als die Kopfzeile.
import-no-user-name = Der Benutzername fehlt.
import-invalid-date = Das Datum „{ $date }“ ist ungültig oder mehrdeutig. Schreiben Sie 2027-12-31 oder wählen Sie ein Datumsformat.
import-invalid-value = Der Wert von „{ $column }“ ist ungültig.
import-repeated-name = Zeile { $line } hat denselben Benutzernamen.
import-repeated-email = Zeile { $line } hat dieselbe E-Mail-Adresse.
import-unknown-group = Die Gruppe „{ $group }“ existiert nicht.
import-past-membership = Die Mitgliedschaft würde in der Vergangenheit enden.
import-different-email = Ein vorhandener Benutzer hat diesen Namen, aber eine andere E-Mail-Adresse.
import-different-status = Laut Zeile gesperrt oder abgelaufen, aber der vorhandene Benutzer ist aktiv.
import-denied = Ihnen fehlt die Berechtigung für diese Änderung.
import-rejected = Abgelehnt: { $reason }
import-unused-columns = Diese Spalten werden nicht importiert: { $columns }.
import-no-status = Die Liste hat keine Statusspalte, daher werden geschlossene Konten als aktiv importiert.
import-unknown-status-column = Die Spalte „{ $column }“ gibt möglicherweise an, welche Konten geschlossen sind. Benennen Sie sie in active, suspended oder end_time um, oder entfernen Sie sie, falls sie etwas anderes bedeutet.
import-invalid-status = Zelle { $cell } muss einen Status enthalten, etwa true, false, active oder suspended.
import-too-wide = Die Liste hat zu viele Spalten. Entfernen Sie die nicht benötigten.
