// Reads through pgx, and prints what it gets as JSON. The argument is the URL of the port.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"log"
	"os"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgtype"
)

type order struct {
	N      int64
	Total  pgtype.Numeric
	Placed time.Time
	Paid   bool
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Panic(err)
	}
	return value
}

func main() {
	ctx, found := context.Background(), map[string]any{}
	conn := must(pgx.Connect(ctx, os.Args[1]))
	defer conn.Close(ctx)
	must(0, conn.Ping(ctx))
	vacant := must(pgx.Connect(ctx, strings.Replace(os.Args[1], "/store", "/vacant", 1)))
	defer vacant.Close(ctx)

	const query = "SELECT n, total, placed, paid FROM orders WHERE placed >= $1 AND n = ANY($2) AND total < $3"
	day := time.Date(2024, 1, 2, 0, 0, 0, 0, time.UTC)
	for _, mode := range []pgx.QueryExecMode{
		pgx.QueryExecModeCacheStatement, pgx.QueryExecModeCacheDescribe, pgx.QueryExecModeDescribeExec,
		pgx.QueryExecModeExec, pgx.QueryExecModeSimpleProtocol,
	} {
		rows := must(conn.Query(ctx, query, mode, day, []int64{1, 4, 5}, 5.25))
		found[mode.String()] = must(pgx.CollectRows(rows, pgx.RowToStructByName[order]))
		rows = must(vacant.Query(ctx, query, mode, day, []int64{1, 4, 5}, 5.25))
		found[mode.String()+" without rows"] = must(pgx.CollectRows(rows, pgx.RowToStructByName[order]))
	}

	tx := must(conn.BeginTx(ctx, pgx.TxOptions{IsoLevel: pgx.RepeatableRead, AccessMode: pgx.ReadOnly}))
	batch, counts := &pgx.Batch{}, make([]int, 2)
	for at := range counts {
		queued := batch.Queue("SELECT count(*) FROM orders WHERE paid = $1", at == 0)
		queued.QueryRow(func(row pgx.Row) error { return row.Scan(&counts[at]) })
	}
	must(0, tx.SendBatch(ctx, batch).Close())
	var copied strings.Builder
	must(conn.PgConn().CopyTo(ctx, &copied, "COPY customers (_key, name) TO STDOUT"))
	must(0, tx.Commit(ctx))
	found["batch"], found["copy"] = counts, copied.String()

	var refusal *pgconn.PgError
	_, err := conn.CopyFrom(ctx, pgx.Identifier{"customers"}, []string{"name"}, pgx.CopyFromRows([][]any{{"Bo"}}))
	if errors.As(err, &refusal) {
		found["error"] = refusal.Code
	}
	must(0, conn.Ping(ctx))
	must(0, json.NewEncoder(os.Stdout).Encode(found))
}
