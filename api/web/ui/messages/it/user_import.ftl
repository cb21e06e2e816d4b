# The import of a list of users.
import-title = Importa utenti
import-lead = Carichi o incolli un elenco. Vedrà un’anteprima prima di ogni modifica.
import-file = File CSV
import-limit = Fino a { $users } utenti e { $size } KiB, con virgole, punti e virgola o tabulazioni.
import-paste = Elenco incollato
import-paste-hint = Al posto di un file, incolli le celle di un foglio di calcolo, inclusa l’intestazione.
import-dates = Formato delle date
import-dates-detect = Rileva automaticamente
import-dates-dmy = Prima il giorno (31/12/2027)
import-dates-mdy = Prima il mese (12/31/2027)
import-columns = Colonne
import-columns-hint = La prima riga indica i nomi delle colonne. È obbligatoria solo user_name o email, e i gruppi devono già esistere. Funzionano anche le esportazioni di Entra ID, Microsoft 365, Google Workspace, Okta e PowerShell.
import-example = Esempio
import-preview = Anteprima
import-preview-again = Se importa di nuovo l’elenco
import-preview-lead = Controlli le righe prima di importarle. Quelle saltate sono elencate per prime.
import-line = Riga
import-user = Utente
import-action = Azione
import-create = Crea
import-join = Aggiungi ai gruppi
import-unchanged = Nessuna modifica
import-skip = Salta
import-exists = Già esistente; profilo, scadenza e appartenenze attuali restano invariati
import-groups = Gruppi: { $groups }
import-send-links = Invia ai nuovi utenti un link per la password
import-edit = Modifica elenco
import-submit =
    { $count ->
        [one] Importa { $number } utente
       *[other] Importa { $number } utenti
    }
import-done =
    { $count ->
        [one] { $number } utente importato.
       *[other] { $number } utenti importati.
    }
import-emailed = Link inviati: { $count }.
import-not-emailed = Non inviati (nessun indirizzo, account inattivo o coda piena): { $count }.
import-paused = Il tempo limite è stato raggiunto. Importi di nuovo per continuare.
import-incomplete = Alcune righe sono state saltate. Può modificare l’elenco e importarlo di nuovo.
import-empty = Scelga un file o incolli un elenco con almeno un utente.
import-both = Usi un file oppure un elenco incollato, non entrambi.
import-too-large = L’elenco supera { $users } utenti o { $size } KiB. Lo divida o usi woadctl import file.
import-workbook = Questa è una cartella di lavoro. Salvi il foglio come CSV o ne incolli le celle.
import-encoding = Alcuni caratteri sono illeggibili. Salvi il file in UTF-8.
import-no-header = La prima riga deve indicare i nomi delle colonne, tra cui user_name o email.
import-duplicate-column = La colonna «{ $column }» ne ripete un’altra. Ne rimuova una.
import-operator-column = La colonna «{ $column }» non può essere importata qui. La rimuova o usi woadctl import file.
import-stray-quote = La cella { $cell } contiene virgolette non chiuse.
import-too-many-cells = La riga ha più celle dell’intestazione.
import-no-user-name = Manca il nome utente.
import-invalid-date = La data «{ $date }» è errata o ambigua. Scriva 2027-12-31 o scelga un formato.
import-invalid-value = Il valore di «{ $column }» non è valido.
import-repeated-name = La riga { $line } ha lo stesso nome utente.
import-repeated-email = La riga { $line } ha lo stesso indirizzo e-mail.
import-unknown-group = Il gruppo «{ $group }» non esiste.
import-past-membership = L’appartenenza terminerebbe nel passato.
import-different-email = Un utente esistente ha questo nome, ma un altro indirizzo e-mail.
import-different-status = La riga indica un account sospeso o scaduto, ma quello esistente è attivo.
import-denied = Non ha il permesso di fare questa modifica.
import-rejected = Rifiutato: { $reason }
import-unused-columns = Queste colonne non verranno importate: { $columns }.
import-no-status = L’elenco non ha una colonna di stato, quindi gli account chiusi verranno importati come attivi.
import-unknown-status-column = La colonna «{ $column }» potrebbe indicare quali account sono chiusi. La rinomini in active, suspended o end_time, oppure la rimuova se ha un altro significato.
import-invalid-status = La cella { $cell } deve contenere uno stato, ad esempio true, false, active o suspended.
import-too-wide = L’elenco ha troppe colonne. Rimuova quelle che non servono.
